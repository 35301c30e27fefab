#pragma once

#include "apps/kv/port/port_handlers.hpp"
#include "apps/kv/port/port_limits.hpp"
#include "apps/kv/port/stream_queue.hpp"

namespace kv::port {

/// What all HTTP/2 connections and their streams share. Only the HTTP/2 thread uses it.
struct http2_context {
  /// The most that one system call reads, and about the most that one writes.
  static constexpr size_t batch_bytes = size_t{64} << 10;

  const port_limits limits;
  const port_handlers handlers;
  const std::shared_ptr<stream_queue> queue;
  size_t open_streams = 0;
  size_t held_bytes = 0; ///< What counts against `port_limits::partial_bytes_max`.
  /// Connections borrow these two buffers, so that an idle connection needs none.
  std::vector<char> input = std::vector<char>(batch_bytes);
  std::string output{};
};

} // namespace kv::port
