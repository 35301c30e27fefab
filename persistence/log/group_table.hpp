#pragma once

#include "base/assert.hpp"
#include "base/ids.hpp"
#include "base/rng.hpp"

#include <memory>
#include <utility>
#include <vector>

namespace caucus::persistence {

/// A value for each of some groups. Made for the writer and for recovery, which look up the group
/// of each record: with thousands of groups nothing of the last one's is in the CPU's caches any
/// more, and this misses them once where a node-based map does three times. Values stay where they
/// are.
template <class T>
class group_table {
public:
  group_table() : slots_(slots_min) {}

  /// Null if the group isn't here.
  [[nodiscard]] T* find(group_id group) noexcept { return slots_[place_of(group)].value.get(); }
  [[nodiscard]] const T* find(group_id group) const noexcept {
    return slots_[place_of(group)].value.get();
  }

  /// Precondition: the group is here.
  [[nodiscard]] T& at(group_id group) {
    auto* const found = find(group);
    CAUCUS_ASSERT(found != nullptr);
    return *found;
  }

  /// In place of the one that was there.
  T& put(group_id group, T value) {
    if (2 * (size_ + 1) > slots_.size())
      grow();
    auto& place = slots_[place_of(group)];
    size_ += place.value ? 0 : 1;
    place = {group, std::make_unique<T>(std::move(value))};
    return *place.value;
  }

  void erase(group_id group) {
    auto hole = place_of(group);
    if (!slots_[hole].value)
      return;
    slots_[hole] = {};
    --size_;
    // Whoever was pushed on by it moves up, or it would be found no more.
    for (auto next = after(hole); slots_[next].value; next = after(next)) {
      const auto home = home_of(slots_[next].group);
      if (distance(home, next) >= distance(hole, next))
        slots_[std::exchange(hole, next)] = std::exchange(slots_[next], {});
    }
  }

  [[nodiscard]] size_t size() const noexcept { return size_; }

  /// `visit(group, value)`, in no order.
  template <class F>
  void for_each(F&& visit) const {
    for (const auto& x : slots_)
      if (x.value)
        visit(x.group, std::as_const(*x.value));
  }

private:
  struct slot {
    group_id group;
    std::unique_ptr<T> value; ///< Null: nobody's.
  };
  static constexpr size_t slots_min = 16;

  [[nodiscard]] size_t home_of(group_id group) const noexcept {
    return rng::mix(group.value()) & (slots_.size() - 1);
  }
  [[nodiscard]] size_t after(size_t place) const noexcept {
    return (place + 1) & (slots_.size() - 1);
  }
  [[nodiscard]] size_t distance(size_t from, size_t to) const noexcept {
    return (to - from) & (slots_.size() - 1);
  }
  /// Where it is, or would be.
  [[nodiscard]] size_t place_of(group_id group) const noexcept {
    auto place = home_of(group);
    while (slots_[place].value && slots_[place].group != group)
      place = after(place);
    return place;
  }
  void grow() {
    auto old = std::exchange(slots_, std::vector<slot>(2 * slots_.size()));
    for (auto& x : old)
      if (x.value)
        slots_[place_of(x.group)] = std::move(x);
  }

  std::vector<slot> slots_; ///< A power of two of them, half of them free at least.
  size_t size_ = 0;
};

} // namespace caucus::persistence
