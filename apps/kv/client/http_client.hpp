#pragma once

#include <caucus/types.hpp>

#include <chrono>
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

namespace kv {

struct http_response {
  unsigned status = 0;
  std::string body;
};

/// Thrown if no node responds. If `is_outcome_unknown` is set, the request may have been executed.
class request_failed : public std::runtime_error {
public:
  request_failed(const std::string& message, bool may_be_executed)
    : std::runtime_error{message}, is_outcome_unknown{may_be_executed} {}

  const bool is_outcome_unknown;
};

/// A blocking HTTP client that tries the nodes of a store in turn until one responds.
class http_client {
public:
  http_client(std::vector<caucus::endpoint> nodes, std::chrono::milliseconds timeout)
    : nodes_{std::move(nodes)}, timeout_{timeout} {}

  /// Retries on the next node if the request certainly wasn't executed, or if `is_read` says that
  /// repeating it is harmless. Throws `request_failed`.
  http_response ask(const std::string& method, const std::string& path, const std::string& body,
                    bool is_read);
  /// Posts a request and passes each line of the response to `on_line` until that returns false.
  /// The first line must arrive within the timeout. Throws `request_failed` if the stream ends or
  /// fails; the next call then uses the next node.
  void stream_lines(const std::string& path, const std::string& body,
                    const std::function<bool(std::string_view)>& on_line);
  /// The node that responded last, or initially the first node.
  [[nodiscard]] const caucus::endpoint& node() const { return nodes_[next_]; }

private:
  std::vector<caucus::endpoint> nodes_;
  std::chrono::milliseconds timeout_;
  size_t next_ = 0;
};

} // namespace kv
