#pragma once

#include "base/endpoint.hpp"
#include "base/result.hpp"
#include "transport/http/exchange.hpp"
#include "transport/http/server_limits.hpp"
#include "transport/http/server_threads.hpp"
#include "transport/stream.hpp"

#include <atomic>
#include <vector>

namespace caucus::http {

/// Gets a connection that has become a WebSocket at `websocket::frames_path`, on the server's
/// thread.
using tunnel_handler = std::function<void(transport::stream)>;

/// An HTTP/1.1 server with threads of its own. It has no routes: one handler gets all requests.
class server {
public:
  /// Without `on_tunnel` there are no WebSockets.
  server(server_limits limits, request_handler handler, tunnel_handler on_tunnel = {},
         refusal_formatter format_refusal = {}, const server_threads& threads = {});
  /// Closes all connections. Waits for a handler that runs.
  ~server();
  server(const server&) = delete;
  server& operator=(const server&) = delete;

  /// @returns the bound address. Port 0 binds any free port.
  result<endpoint> listen(const endpoint& where);
  /// Serves a connection that was accepted elsewhere. Its requests carry this refusal.
  void adopt(transport::stream from, std::string refusal = {});
  /// Stops serving and closes all connections. If a handler is running, the server's thread does
  /// that later, and `has_ended` says when it is done.
  void close();
  [[nodiscard]] bool has_ended() const;

private:
  class impl;
  std::vector<std::unique_ptr<impl>> threads_;
  std::atomic<size_t> adopted_{0};
};

} // namespace caucus::http
