#pragma once

#include "apps/kv/etcd/refusal.hpp"
#include "apps/kv/watch/watch_reply.hpp"

#include <functional>
#include <memory>

namespace kv {

/// The client of a stream of watches, over HTTP or gRPC. The hub holds it until it is over.
class watch_sink {
public:
  virtual ~watch_sink() = default;

  /// @returns how many bytes wait to be sent; the client may be slow.
  virtual size_t write(const watch_reply& x) = 0;
  [[nodiscard]] virtual size_t waiting_bytes() const = 0;
  /// Ends the stream at once, and drops what waits.
  virtual void disconnect() = 0;
  /// Ends the stream after what waits.
  virtual void refuse(const refusal& why) = 0;
  /// `run` is called on any thread when all is sent, and when the stream is over.
  virtual void on_progress(std::function<void()> run) = 0;
  [[nodiscard]] virtual bool is_over() const = 0;

  /// Its requests are done: it may bring more.
  virtual void ask_for_more() {}
  /// Its client wants to hear it if the node has no leader, and go to another one.
  [[nodiscard]] virtual bool needs_leader() const { return false; }
};

using watch_sink_ptr = std::shared_ptr<watch_sink>;

} // namespace kv
