#pragma once

#include "apps/kv/client/client_target.hpp"
#include "transport/http/node_rotation.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>

namespace kv {

class request_connection;
struct request_tls;

struct http_response {
  unsigned status = 0;
  std::string body;
};

/// Thrown if a request gets no response.
class request_failed : public std::runtime_error {
public:
  enum class kind {
    not_executed,
    outcome_unknown,
    refused, ///< Not executed because of a certificate or a password, so a retry won't help.
  };

  request_failed(const std::string& message, kind what_happened)
    : std::runtime_error{message}, outcome{what_happened} {}

  const kind outcome;
};

/// A blocking HTTP client that tries the nodes of a store in turn until one responds. If the target
/// has a user, the client logs in before its first request.
class http_client {
public:
  /// Throws `std::invalid_argument` if a file for TLS can't be used.
  explicit http_client(client_target target);

  /// Retries on the next node if the request certainly wasn't executed, or if `is_read` says that
  /// repeating it is harmless. Logs in again once if the token is refused. Throws `request_failed`.
  http_response ask(const std::string& method, const std::string& path, const std::string& body,
                    bool is_read);
  /// Posts a request and passes each line of the response to `on_line` until that returns false.
  /// The first line must arrive within the timeout. Throws `request_failed` if the stream ends or
  /// fails; the next call then uses the next node.
  void stream_lines(const std::string& path, const std::string& body,
                    std::chrono::steady_clock::time_point probe_deadline,
                    const std::function<bool(std::string_view)>& on_line);
  [[nodiscard]] bool needs_login() const { return !target_.user.empty() && !token_; }
  /// Whether a new login may help against this error message. If so, the next request logs in.
  bool forget_token_after(std::string_view error);
  /// Sends all further requests to the node that responded last.
  void stay_with_node();

private:
  using time_point = std::chrono::steady_clock::time_point;

  void log_in_if_needed();
  /// Pauses before it begins another round.
  void switch_node(std::chrono::milliseconds pause);
  /// Sends a harmless request. A connection proves nothing, because the kernel accepts it.
  [[nodiscard]] caucus::result<unsigned> probe(std::chrono::milliseconds timeout,
                                               time_point deadline) const;
  [[nodiscard]] std::chrono::milliseconds probe_timeout() const;
  /// Switches nodes if this one doesn't answer a probe within `timeout` and another does. Returns
  /// whether it has switched. This precedes a request, because a write can be sent only once.
  bool skip_hanging_node(std::chrono::milliseconds timeout,
                         time_point deadline = time_point::max());
  caucus::result<void> open(request_connection& connection, time_point deadline) const;
  /// Waits for the next part of a stream without a deadline. Fails if it skips the node.
  caucus::result<std::string> read_stream(request_connection& connection);
  http_response ask_nodes(const std::string& method, const std::string& path,
                          const std::string& body, bool is_read);

  client_target target_;
  std::shared_ptr<request_tls> tls_;
  /// Not set before the login. Empty if the store's authentication is off.
  std::optional<std::string> token_;
  caucus::http::node_rotation rotation_;
  node_url node_; ///< Gets requests until it fails.
  int skips_ = 0; ///< Since a node last accepted a request.
};

} // namespace kv
