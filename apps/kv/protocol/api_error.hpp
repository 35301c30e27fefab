#pragma once

#include "apps/kv/store/store_error.hpp"
#include "transport/http/message.hpp"

#include <caf/error.hpp>

#include <string_view>

namespace kv {

/// An error of etcd's API: the gRPC status code and a message. Clients compare
/// the message, so it must match etcd's where etcd has the same error.
struct api_error {
  int code;
  std::string_view text;

  /// The status that etcd's gateway gives to this code.
  [[nodiscard]] unsigned http_status() const;
};

api_error to_api_error(store_error error);
/// Converts an error from the store's handle: `too_large` or `no_leader` if the request certainly
/// wasn't executed, otherwise `timed_out`.
api_error to_api_error(const caf::error& error);
inline constexpr api_error no_leader{14, "etcdserver: no leader"};
/// The request may or may not have been executed.
inline constexpr api_error timed_out{14, "etcdserver: request timed out"};
// The next three errors make clients try another node. `caucus-kv` clients look for "no
// leader" in the message, but etcd's Go client gives up its watches if the message is exactly that
// of `no_leader`.
inline constexpr api_error catching_up{14,
                                       "caucus-kv: no leader has brought this node up to date yet"};
inline constexpr api_error not_serving{
  14, "caucus-kv: no leader serves this node: it isn't a member, or its replica has failed"};
inline constexpr api_error stopping{14, "caucus-kv: the node is stopping"};
inline constexpr api_error users_needed{
  7, "caucus-kv: other machines can reach this port, so it is closed while authentication is off: "
     "restart the node with --root-password-file, --trusted-ca-file or --insecure-clients"};
inline constexpr api_error too_many_requests{8, "etcdserver: too many requests"};
inline constexpr api_error too_large{3, "etcdserver: request is too large"};
inline constexpr api_error unimplemented_call{
  12, "caucus-kv doesn't have this call: see its documentation"};

caucus::http::response error_response(const api_error& error);
/// Formats the error as a line of a streamed response.
std::string error_stream_line(const api_error& error);

} // namespace kv
