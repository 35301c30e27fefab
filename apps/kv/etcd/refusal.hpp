#pragma once

#include "apps/kv/store/fault.hpp"
#include "transport/http/message.hpp"

#include <caf/error.hpp>

#include <string_view>

namespace kv {

/// An error as etcd's gateway tells it: the HTTP status, gRPC's code, and a text that clients
/// compare.
struct refusal {
  unsigned status;
  int code;
  std::string_view text;
};

refusal refusal_of(fault x);
/// Of what the store's handle answers when there is no result.
refusal refusal_of(const caf::error& why);
inline constexpr refusal no_leader{503, 14, "etcdserver: no leader"};
/// Whether the request was executed isn't known.
inline constexpr refusal timed_out{503, 14, "etcdserver: request timed out"};
inline constexpr refusal too_large{400, 3, "etcdserver: request is too large"};
inline constexpr refusal no_authentication{400, 9, "etcdserver: authentication is not enabled"};
inline constexpr refusal unknown_call{501, 12,
                                      "caucus-kv doesn't have this call: see its documentation"};

caucus::http::response answer_of(const refusal& x);
/// The same as a message of a stream.
std::string message_of(const refusal& x);

} // namespace kv
