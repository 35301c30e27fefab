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
  [[nodiscard]] std::string request(uint32_t row_id, std::string_view arguments) const {
    auto bytes = prefix;
    return bytes.append(reinterpret_cast<const char*>(&row_id), sizeof row_id).append(arguments);
  }
  void subscribe(const std::shared_ptr<subscriber>& who, uint32_t row_id,
                 std::string_view arguments) const {
    group().subscribe(who, shared_bytes::copy_of(request(row_id, arguments)), name_hash);
  }
};

using target_callback = std::function<void(const result<actor_target>&)>;

} // namespace caucus
