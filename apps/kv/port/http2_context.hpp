#pragma once

#include "apps/kv/port/port_handlers.hpp"
#include "apps/kv/port/port_limits.hpp"
#include "apps/kv/port/stream_queue.hpp"

namespace kv::port {

/// The open streams of one kind. Each kind has its own limit, so that requests for pages, which may
/// need no credentials, can't crowd out gRPC calls.
struct stream_count {
  const size_t max;
  size_t open = 0;
};

/// What all HTTP/2 connections and their streams share. Only the HTTP/2 thread uses it.
struct http2_context {
  /// The most that one system call reads, and about the most that one writes.
  static constexpr size_t batch_bytes = size_t{64} << 10;

  const port_limits limits;
  const port_handlers handlers;
  const std::shared_ptr<stream_queue> queue;
  stream_count calls{limits.calls_max};
  stream_count pages{limits.pages_max};
  stream_count status_requests{limits.status_requests_max};
  size_t held_bytes = 0; ///< What counts against `port_limits::partial_bytes_max`.
  /// Connections borrow these two buffers, so that an idle connection needs none.
  std::vector<char> input = std::vector<char>(batch_bytes);
  std::string output{};
};

} // namespace kv::port
