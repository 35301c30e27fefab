#pragma once

#include "base/endpoint.hpp"
#include "base/result.hpp"
#include "transport/http/exchange.hpp"
#include "transport/stream.hpp"

#include <chrono>

namespace caucus::http {

/// Beyond these a request is refused at once.
struct server_limits {
  size_t connections_max = 20'000;
  size_t header_bytes_max = size_t{16} << 10;
  size_t body_bytes_max = size_t{2} << 20;
  size_t partial_bytes_max = size_t{16} << 20; ///< Of all requests that come in parts, together.
  /// Of those without a whole header. One mostly comes in one piece, so that few clients need it.
  size_t partial_headers_max = size_t{4} << 20;
  std::chrono::seconds idle_max{120};   ///< Between requests.
  std::chrono::seconds request_max{30}; ///< To receive one, or to take an answer.
};

/// Gets a connection that has become a WebSocket at `websocket::frames_path`, on the server's
/// thread.
using tunnel_handler = std::function<void(transport::stream)>;

/// An HTTP/1.1 server with a thread of its own. It knows nothing of what is asked.
class server {
public:
  /// Without `on_tunnel` there are no WebSockets.
  server(server_limits limits, request_handler handler, tunnel_handler on_tunnel = {});
  /// Closes all connections. Waits for a handler that runs.
  ~server();
  server(const server&) = delete;
  server& operator=(const server&) = delete;

  /// @returns the address with its port, of which 0 is any.
  result<endpoint> listen(const endpoint& where);
  /// Serves a connection that somebody else has accepted. Its requests have this refusal.
  void adopt(transport::stream from, std::string refusal = {});
  /// Closes all connections, or leaves that to its thread if a handler runs there: `has_ended` says
  /// when it is done. Nobody is served any more.
  void close();
  [[nodiscard]] bool has_ended() const;

private:
  class impl;
  std::unique_ptr<impl> impl_;
};

} // namespace caucus::http
