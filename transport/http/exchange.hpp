#pragma once

#include "transport/http/message.hpp"

#include <functional>
#include <memory>
#include <string_view>

namespace caucus::http {

/// One request and its answer: a whole one, or a stream. Thread-safe. Dropping it without an answer
/// closes the connection.
class exchange {
public:
  virtual ~exchange() = default;

  [[nodiscard]] virtual const request& asked() const noexcept = 0;
  /// The value of this header, whose name is case-insensitive; empty if it is absent.
  [[nodiscard]] virtual std::string_view header(std::string_view name) const = 0;
  /// How often the client has sent this header, perhaps without a value.
  [[nodiscard]] virtual size_t count_headers(std::string_view name) const {
    return header(name).empty() ? 0 : 1;
  }
  virtual void answer(response x) = 0;

  /// Before the first `write`: the stream's status, type and headers, if they aren't those of a
  /// `response{}`. Its body isn't sent.
  virtual void begin(response&& /*head*/) {}
  /// Instead of `answer`: each text is a chunk of its own.
  /// @returns how many bytes wait to be sent; the client may be slow. 0 also once it has gone.
  virtual size_t write(std::string text) = 0;
  /// How many bytes of the stream wait to be sent now.
  [[nodiscard]] virtual size_t waiting_bytes() const noexcept { return 0; }
  /// Closes the connection and drops what waits, unless the exchange is over.
  virtual void abort() {}
  /// Ends the stream; the connection takes another request.
  virtual void end() = 0;
  /// `run` is called on the server's thread whenever all written bytes are sent, and when the
  /// client disconnects. `is_over` tells the two apart.
  virtual void on_progress(std::function<void()> run) = 0;
  [[nodiscard]] virtual bool is_over() const noexcept = 0;
};

using exchange_ptr = std::shared_ptr<exchange>;

/// On the server's thread: it mustn't wait for anything.
using request_handler = std::function<void(exchange_ptr)>;

/// What is known of a request that the server refuses itself. Both texts may be empty.
struct refused_request {
  std::string_view path;
  std::string_view origin; ///< The header `Origin`.
};
/// Rewrites such a refusal, which is in plain text. Runs on the server's thread.
using refusal_formatter = std::function<void(const refused_request&, response&)>;

} // namespace caucus::http
