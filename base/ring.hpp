#pragma once

#include "base/prefetch.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace caucus {

/// A first-in-first-out queue with random access in one block that is reused: steady traffic
/// allocates nothing. Gives memory back as it drains. The first block has `Inline` slots and lies
/// in the ring itself, which saves a cache miss for each use. `shrink` returns to that block.
template <class T, size_t Inline = 0>
class ring {
  static_assert(Inline == 0 || std::has_single_bit(Inline));

public:
  [[nodiscard]] size_t size() const noexcept { return size_; }
  [[nodiscard]] bool empty() const noexcept { return size_ == 0; }

  /// Precondition of all four: the position exists.
  T& operator[](size_t position) noexcept { return slots()[slot(position)]; }
  const T& operator[](size_t position) const noexcept { return slots()[slot(position)]; }
  [[nodiscard]] const T& front() const noexcept { return slots()[head_]; }
  [[nodiscard]] T& back() noexcept { return slots()[slot(size_ - 1)]; }

  void push_back(T value) {
    if (size_ == capacity())
      resize(std::max(size_min, size_t{size_} * 2));
    slots()[slot(size_)] = std::move(value);
    ++size_;
  }

  T pop_front() {
    auto value = std::exchange(slots()[head_], T{});
    --size_;
    head_ = size_ == 0 ? 0 : static_cast<uint32_t>(slot(1)); // The first slot is in the cache.
    if (heap_.size() > size_kept && size_t{size_} * 8 < heap_.size())
      resize(heap_.size() / 2);
    return value;
  }

  void pop_back() {
    slots()[slot(size_ - 1)] = T{};
    --size_;
  }

  /// Keeps the order of the others. Costs as many moves as there are elements before it.
  void erase(size_t position) {
    for (; position > 0; --position)
      (*this)[position] = std::move((*this)[position - 1]);
    pop_front();
  }

  /// Also frees the block.
  void clear() noexcept { *this = ring{}; }
  /// Frees the block if the elements fit into the ring itself.
  void shrink() noexcept {
    if (heap_.empty() || size_ > Inline)
      return;
    for (size_t i = 0; i < std::min<size_t>(size_, Inline); ++i)
      inline_[i] = std::move((*this)[i]);
    heap_ = std::vector<T>{}; // `= {}` would keep the block.
    head_ = 0;
  }

  /// Asks the CPU to load the front's slot.
  void prefetch() const noexcept { caucus::prefetch(slots() + head_); }

private:
  /// Few large elements, or more small ones.
  static constexpr size_t size_min = sizeof(T) > 64 ? 2 : 8;
  static constexpr size_t size_kept = 1024;

  /// A power of two, or 0.
  [[nodiscard]] size_t capacity() const noexcept { return heap_.empty() ? Inline : heap_.size(); }
  [[nodiscard]] T* slots() noexcept {
    return Inline > 0 && heap_.empty() ? inline_.data() : heap_.data();
  }
  [[nodiscard]] const T* slots() const noexcept {
    return Inline > 0 && heap_.empty() ? inline_.data() : heap_.data();
  }
  [[nodiscard]] size_t slot(size_t position) const noexcept {
    return (head_ + position) & (capacity() - 1);
  }

  void resize(size_t count) {
    std::vector<T> fresh(count);
    for (size_t i = 0; i < size_; ++i)
      fresh[i] = std::move((*this)[i]);
    heap_ = std::move(fresh);
    head_ = 0;
  }

  std::vector<T> heap_;
  uint32_t head_ = 0;
  uint32_t size_ = 0;
  [[no_unique_address]] std::array<T, Inline> inline_{};
};

} // namespace caucus
