#pragma once

#include "base/endpoint.hpp"
#include "base/result.hpp"
#include "transport/frame.hpp"
#include "transport/http/exchange.hpp"
#include "transport/http/server_limits.hpp"
#include "transport/http/server_threads.hpp"

#include <functional>
#include <memory>
#include <span>
#include <utility>
#include <vector>

namespace caucus::transport {

/// The connection of a program without a node to a node, as either side holds it. Its bodies are
/// opaque here. Thread-safe.
class client_link {
public:
  virtual ~client_link() = default;

  /// Sends a request or an answer, in several frames if necessary. Returns false, and sends
  /// nothing, if the connection has ended or too much is waiting to be sent. Short messages are
  /// accepted even then.
  virtual bool send(std::vector<frame> x) = 0;
  bool send(frame x) { return send(just(std::move(x))); }
  /// Sends the reason to the other side, if that is still possible.
  virtual void close(const error& why) = 0;
  [[nodiscard]] virtual const endpoint& remote() const = 0;
};

using client_link_ptr = std::shared_ptr<client_link>;

/// Receives the messages of a link. Called from an I/O thread: must return quickly and never throw.
class client_listener {
public:
  virtual ~client_listener() = default;

  /// `memory` keeps the body alive and unchanged; null: it is gone after the call. False: the body
  /// can't be read, and the connection ends.
  virtual bool on_body(std::span<const std::byte> body,
                       const std::shared_ptr<const void>& memory) = 0;
  /// Called once, after all other calls.
  virtual void on_end(const error& why) = 0;
};

using client_listener_ptr = std::shared_ptr<client_listener>;

/// The handlers for connections to a node's port that aren't from peers.
struct visitors {
  /// Called when a program without a node has said hello. The returned listener gets its messages.
  std::function<client_listener_ptr(client_link_ptr)> on_client;
  http::request_handler on_http;
  http::refusal_formatter format_http_refusal{};
  http::server_threads http_threads{};
  http::server_limits http_limits{};
};

} // namespace caucus::transport
