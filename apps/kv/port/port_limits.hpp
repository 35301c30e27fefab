#pragma once

#include <chrono>
#include <cstddef>

namespace kv::port {

/// The limits for all client ports of a node together.
struct port_limits {
  /// Applies separately to HTTP/1.1, to HTTP/2, and to connections that haven't chosen yet.
  size_t connections_max = 20'000;
  size_t calls_max = 100'000;         ///< Concurrent gRPC calls.
  size_t pages_max = 20'000;          ///< Other concurrent requests over HTTP/2.
  size_t status_requests_max = 1'000; ///< The same on the ports for health pages and metrics.
  size_t connection_calls_max = 25'000;
  size_t header_bytes_max = size_t{16} << 10;
  size_t message_bytes_max = size_t{2} << 20; ///< Of gRPC.
  size_t body_bytes_max = size_t{4} << 20;    ///< Of other requests.
  size_t status_body_bytes_max = size_t{16} << 10;
  /// For requests that no handler has taken yet. Applies separately to HTTP/1.1 and HTTP/2.
  size_t partial_bytes_max = size_t{1} << 30;
  /// How long a connection without a request stays open, unless it has been used for gRPC.
  std::chrono::seconds idle_max{120};
  /// The time for a TLS handshake. Except with gRPC, it is also the time to send a request, and the
  /// longest pause in reading an answer.
  std::chrono::seconds request_max{30};
};

} // namespace kv::port
