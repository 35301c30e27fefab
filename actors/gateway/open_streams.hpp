#pragma once

#include "transport/http/exchange.hpp"

#include <mutex>
#include <vector>

namespace caucus::gateway {

class event_stream;

/// The node's event streams, so that a stop can end them in order. Thread-safe.
class open_streams {
public:
  /// Returns false, and ends the stream, if the node is stopping or has too many subscriptions.
  bool add(const std::shared_ptr<event_stream>& stream, const http::exchange_ptr& exchange,
           size_t subscriptions);
  void end_all();
  /// Whether the server has sent the end of each stream, or has lost its connection.
  [[nodiscard]] bool have_ended();

private:
  struct entry {
    std::weak_ptr<event_stream> stream;
    std::weak_ptr<http::exchange> exchange;
    size_t subscriptions;
  };

  void forget_ended();

  std::mutex mutex_;
  std::vector<entry> all_;
  size_t subscriptions_ = 0; ///< The sum of all entries.
  bool is_stopping_ = false;
};

} // namespace caucus::gateway
