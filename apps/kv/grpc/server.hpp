#pragma once

#include "apps/kv/grpc/call.hpp"
#include "base/endpoint.hpp"
#include "base/result.hpp"

namespace kv::rpc {

/// A gRPC server without TLS, with a thread for its calls and one that accepts. It knows nothing of
/// what is asked.
class server {
public:
  /// More calls at once, or a larger message, are refused with `RESOURCE_EXHAUSTED`.
  static constexpr size_t calls_max = 100'000;
  static constexpr int message_bytes_max = 2 << 20;

  explicit server(call_handler handler);
  /// Ends all connections, with the calls that aren't answered soon. Waits for a handler that runs.
  ~server();
  server(const server&) = delete;
  server& operator=(const server&) = delete;

  /// Once. @returns the address with its port, of which 0 is any.
  caucus::result<caucus::endpoint> listen(const caucus::endpoint& where);

private:
  class impl;
  std::unique_ptr<impl> impl_;
};

} // namespace kv::rpc
