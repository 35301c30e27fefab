#pragma once

#include "apps/kv/port/port_handlers.hpp"
#include "apps/kv/port/port_limits.hpp"
#include "apps/kv/port/port_options.hpp"
#include "base/result.hpp"

namespace kv::port {

class tls_server;

/// All client ports of a node. Each serves gRPC, and pages over HTTP/1.1 and HTTP/2. One thread
/// accepts connections and makes the TLS handshakes, so that these don't delay any request. It
/// passes each connection to the thread for its version of HTTP.
class port_server {
public:
  /// `tls` has loaded its files. It may be null if no port is encrypted.
  port_server(const port_limits& limits, const std::shared_ptr<tls_server>& tls,
              const port_handlers& handlers);
  /// Gives active calls a short time to finish, and then closes all connections. Waits for running
  /// handlers to return.
  ~port_server();
  port_server(const port_server&) = delete;
  port_server& operator=(const port_server&) = delete;

  /// Opens a port, before `start`. Port 0 selects a free port. @returns the address that was bound.
  caucus::result<caucus::endpoint> listen(const listener_options& options);
  /// Begins to accept connections. Call this only once.
  void start();

private:
  class impl;
  std::unique_ptr<impl> impl_;
};

} // namespace kv::port
