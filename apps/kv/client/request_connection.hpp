#pragma once

#include "apps/kv/client/client_target.hpp"

#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include <optional>

namespace kv {

/// The certificates of a client, loaded once for all its connections.
struct request_tls {
  /// Throws `std::invalid_argument` if a file can't be used.
  explicit request_tls(const client_target& target);

  boost::asio::ssl::context context{boost::asio::ssl::context::tls_client};
};

/// A blocking HTTP connection for one request. All steps share one deadline.
class request_connection {
public:
  using error_code = boost::beast::error_code;
  using parser = boost::beast::http::response_parser<boost::beast::http::string_body>;

  request_connection(node_url node, std::chrono::steady_clock::time_point deadline);

  /// `tls` may be null if the node isn't encrypted.
  error_code connect(request_tls* tls);
  error_code send(const std::string& method, const std::string& path, const std::string& body,
                  const std::string& token);
  error_code read();
  /// Once the first line has arrived, the deadline no longer applies, because a stream may be idle
  /// for any time.
  error_code read_some(bool has_first_line);

  [[nodiscard]] parser& response_parser() { return parser_; }

  /// Whether one side has refused the other in the TLS handshake, so that the node hasn't seen the
  /// request. With TLS 1.3, a client learns that its certificate was refused only when it reads.
  [[nodiscard]] bool is_tls_refusal(error_code error) const;
  /// The node's address and the error, for people.
  [[nodiscard]] std::string describe(error_code error);

private:
  error_code start_tls(request_tls& tls);
  void enable_keepalive();
  /// Calls `initiate(stream, on_done)` with the encrypted or the plain stream, and waits.
  template <class Initiator>
  error_code run_on_stream(const Initiator& initiate);
  template <class Initiator>
  error_code run_to_completion(const Initiator& initiate);

  const node_url node_;
  const std::chrono::steady_clock::time_point deadline_;
  boost::asio::io_context io_{1};
  boost::beast::tcp_stream stream_{io_};
  std::optional<boost::asio::ssl::stream<boost::beast::tcp_stream&>> encrypted_;
  bool is_connected_ = false;
  boost::beast::flat_buffer buffer_;
  parser parser_;
};

} // namespace kv
