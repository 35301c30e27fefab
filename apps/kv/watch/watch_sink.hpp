#pragma once

#include "apps/kv/protocol/api_error.hpp"
#include "apps/kv/watch/watch_reply.hpp"

#include <functional>
#include <memory>

namespace kv {

/// The connection of a watch stream to its client. The hub holds it until the stream is over.
class watch_sink {
public:
  virtual ~watch_sink() = default;

  /// Queues a message. @returns the number of unsent bytes, which grows if the client is slow.
  virtual size_t write(const watch_reply& reply) = 0;
  [[nodiscard]] virtual size_t unsent_bytes() const = 0;
  /// Ends the stream at once and drops unsent messages.
  virtual void disconnect() = 0;
  /// Ends the stream with an error, after the unsent messages.
  virtual void refuse(const api_error& error) = 0;
  /// `callback` is called on any thread whenever all messages are sent, and when the stream is
  /// over.
  virtual void on_progress(std::function<void()> callback) = 0;
  [[nodiscard]] virtual bool is_over() const = 0;

  /// Called when the hub has handled the stream's requests and is ready for more.
  virtual void read_next_request() {}
  /// Whether the client has asked for an error if the node has no leader, so that it can switch to
  /// another node.
  [[nodiscard]] virtual bool needs_leader() const { return false; }
};

using watch_sink_ptr = std::shared_ptr<watch_sink>;

} // namespace kv
