#pragma once

#include "apps/kv/grpc/call.hpp"
#include "base/endpoint.hpp"
#include "base/result.hpp"

namespace kv::rpc {

/// A generic gRPC server without TLS, which passes every call to one handler. It has one thread for
/// calls and one that accepts connections.
class server {
public:
  /// Calls and messages beyond these limits are refused with `RESOURCE_EXHAUSTED`.
  static constexpr size_t calls_max = 100'000;
  static constexpr int message_bytes_max = 2 << 20;

  explicit server(call_handler handler);
  /// Gives active calls a short time to finish, then closes all connections. Waits for a running
  /// handler to return.
  ~server();
  server(const server&) = delete;
  server& operator=(const server&) = delete;

  /// Call this only once. Port 0 selects a free port. @returns the address that was bound.
  caucus::result<caucus::endpoint> listen(const caucus::endpoint& address);

private:
  class impl;
  std::unique_ptr<impl> impl_;
};

} // namespace kv::rpc
