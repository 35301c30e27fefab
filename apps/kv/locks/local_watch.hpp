#pragma once

#include "apps/kv/watch/watch_sink.hpp"

#include <mutex>

namespace kv {

/// A stream with one watch, whose client is in this process. The callbacks run on the hub's actor.
/// Thread-safe.
class local_watch final : public watch_sink {
public:
  struct callbacks {
    /// Returns false to end the watch.
    std::function<bool(const watch_reply&)> on_events;
    /// The watch has ended because it has missed events, which were compacted.
    std::function<void()> on_compacted;
    std::function<void(const api_error&)> on_error;
  };

  explicit local_watch(callbacks client) : client_{std::move(client)} {}

  /// Ends the watch without a callback.
  void stop() { static_cast<void>(end()); }

  size_t write(const watch_reply& reply) override;
  [[nodiscard]] size_t unsent_bytes() const override { return 0; }
  void disconnect() override { refuse(too_many_requests); }
  void refuse(const api_error& error) override;
  void on_progress(std::function<void()> callback) override;
  [[nodiscard]] bool is_over() const override;

private:
  /// Tells the hub that the stream is over. Returns empty callbacks if it was over already.
  callbacks end();

  mutable std::mutex mutex_; ///< Guards the members below.
  callbacks client_;         ///< Empty once the watch is over, because they own its creator.
  std::function<void()> tell_hub_;
};

} // namespace kv
