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
// Clients go to another node at these. Older ones of `caucus-kv` look for "no leader" in the text.
// etcd's Go client gives up on its watches if the text is exactly that of `no_leader`.
inline constexpr refusal catching_up{503, 14,
                                     "caucus-kv: no leader has brought this node up to date yet"};
inline constexpr refusal not_serving{
  503, 14, "caucus-kv: no leader serves this node: it isn't a member, or its replica has failed"};
inline constexpr refusal stopping{503, 14, "caucus-kv: the node is stopping"};
inline constexpr refusal too_many_requests{429, 8, "etcdserver: too many requests"};
inline constexpr refusal unknown_alarm_action{
  400, 3, "caucus-kv: an alarm can be listed or deactivated, not raised"};
inline constexpr refusal too_large{400, 3, "etcdserver: request is too large"};
inline constexpr refusal no_authentication{400, 9, "etcdserver: authentication is not enabled"};
inline constexpr refusal unknown_call{501, 12,
                                      "caucus-kv doesn't have this call: see its documentation"};

caucus::http::response answer_of(const refusal& x);
/// The same as a message of a stream.
std::string message_of(const refusal& x);

} // namespace kv
