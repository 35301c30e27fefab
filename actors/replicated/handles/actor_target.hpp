#pragma once

#include "actors/replicated/handles/typed_handle.hpp"

namespace caucus {

/// The way to one actor, for requests that are bytes already.
struct actor_target {
  caf::strong_actor_ptr group_handle; ///< A `typed_handle`.
  std::string prefix{};               ///< Of each request to a named actor.
  uint32_t name_hash = 0;             ///< Of a named actor.

  [[nodiscard]] typed_handle& group() const {
    return *static_cast<typed_handle*>(group_handle->get());
  }
  /// The bytes of a message for this actor.
  [[nodiscard]] shared_bytes request(uint32_t row_id, std::string_view arguments,
                                     std::string_view key_prefix = {},
                                     std::string_view visitor_prefix = {}) const {
    thread_local std::string bytes; // Reused, to save an allocation.
    bytes.assign(key_prefix).append(prefix).append(visitor_prefix);
    bytes.append(reinterpret_cast<const char*>(&row_id), sizeof row_id).append(arguments);
    return shared_bytes::copy_of(bytes);
  }
  void subscribe(const std::shared_ptr<subscriber>& who, uint32_t row_id,
                 std::string_view arguments) const {
    group().subscribe(who, request(row_id, arguments), name_hash);
  }
};

using target_callback = std::function<void(const result<actor_target>&)>;

} // namespace caucus
