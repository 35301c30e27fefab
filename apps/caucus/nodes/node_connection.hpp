#pragma once

#include "base/endpoint.hpp"
#include "transport/stream.hpp"
#include "transport/tls/identity.hpp"

#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/buffer_body.hpp>
#include <boost/beast/http/parser.hpp>

namespace caucus_tool {

/// An HTTP request to a node.
struct node_request {
  std::string path; ///< Percent-encoded, including the query string.
  /// A JSON body makes the request a POST, which may change state. Otherwise it is a GET.
  std::optional<std::string> body{};
  std::string accept = "*/*";
  std::vector<std::pair<std::string, std::string>> headers{};
};

/// An HTTP connection to a node for a single request, with or without TLS. Calls block, and fail
/// with `timeout` when their deadline passes.
class node_connection {
public:
  using time_point = std::chrono::steady_clock::time_point;

  /// Connects to `address`. Uses TLS unless `identity` is null.
  static caucus::result<std::unique_ptr<node_connection>>
  open(const caucus::endpoint& address, const caucus::tls::identity_ptr& identity,
       time_point deadline);

  /// Sets the bearer token that `send` includes in the request.
  void authorize(std::string token) { token_ = std::move(token); }
  /// Sends the request. The node may have received it even if this fails.
  caucus::result<void> send(const node_request& request, time_point deadline);
  /// Reads the response's header and returns its HTTP status.
  caucus::result<unsigned> read_status(time_point deadline);
  /// Returns the next part of the body, or an empty string at its end.
  caucus::result<std::string> read_some(time_point deadline);
  /// Returns the whole body. Fails if it exceeds 64 MiB.
  caucus::result<std::string> read_all(time_point deadline);

private:
  explicit node_connection(caucus::endpoint address) : address_{std::move(address)} {}

  caucus::result<void> connect(time_point deadline);
  caucus::result<void> tls_handshake(const caucus::tls::identity_ptr& identity,
                                     time_point deadline);
  /// Waits until the socket reports one of the poll(2) `events`.
  caucus::result<void> wait(short events, time_point deadline);
  /// Reads more bytes into the buffer. Returns false at the end of the stream.
  caucus::result<bool> receive(time_point deadline);
  [[nodiscard]] caucus::error connection_error(const caucus::transport::error_code& cause) const;

  const caucus::endpoint address_;
  std::string token_;
  caucus::transport::asio::io_context io_{1}; ///< Runs only while the socket connects.
  std::optional<caucus::transport::stream> stream_;
  boost::beast::flat_buffer received_;
  boost::beast::http::response_parser<boost::beast::http::buffer_body> parser_;
};

} // namespace caucus_tool
