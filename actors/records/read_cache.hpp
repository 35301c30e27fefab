#pragma once

#include "actors/records/memory_pool.hpp"

#include <optional>
#include <string>
#include <unordered_map>

namespace caucus::records {

/// What a table has lately found in the database. It serves actors that are often queried, and the
/// leader, which reads each record in its draft and again when it copies the outcome.
class read_cache {
public:
  using value = std::optional<std::string>;

  explicit read_cache(std::shared_ptr<memory_pool> pool) : share_{std::move(pool)} {}

  /// Null if the key isn't there.
  [[nodiscard]] const value* find(std::string_view key) const {
    const auto found = all_.find(key);
    return found != all_.end() ? &found->second : nullptr;
  }
  /// The key mustn't be there.
  void add(std::string_view key, const value& content) {
    all_.emplace(key, content);
    share_.set_bytes(bytes_ += bytes_of(key, content));
    release_memory();
  }
  void remove(std::string_view key) {
    if (const auto found = all_.find(key); found != all_.end()) {
      share_.set_bytes(bytes_ -= bytes_of(key, found->second));
      all_.erase(found);
    }
  }
  void clear() {
    all_ = decltype(all_){};
    share_.on_released(bytes_ = 0);
  }

  void set_waker(memory_pool::waker wake) { share_.set_waker(std::move(wake)); }
  void release_memory() {
    if (share_.should_release())
      clear();
  }
  [[nodiscard]] uint64_t bytes() const noexcept { return bytes_; }

private:
  struct key_hash : std::hash<std::string_view> {
    using is_transparent = void;
  };

  static uint64_t bytes_of(std::string_view key, const value& content) {
    constexpr uint64_t overhead_bytes = 128;
    return overhead_bytes + key.size() + (content ? content->size() : 0);
  }

  memory_pool::share share_;
  std::unordered_map<std::string, value, key_hash, std::equal_to<>> all_;
  uint64_t bytes_ = 0;
};

} // namespace caucus::records
