#pragma once

#include "base/endpoint.hpp"
#include "transport/stream.hpp"
#include "transport/tls/identity.hpp"

#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/buffer_body.hpp>
#include <boost/beast/http/parser.hpp>

namespace caucus_tool {

/// What a node is asked over HTTP.
struct node_request {
  std::string path;                  ///< Percent-encoded, with its query.
  std::optional<std::string> body{}; ///< JSON; with it this is a POST, which may change something.
  std::string accept = "*/*";
  std::vector<std::pair<std::string, std::string>> headers{};
};

/// A connection to a node's port for one request, plain or encrypted. All calls block until the
/// given time at most; then they fail with `timeout`.
class node_connection {
public:
  using time_point = std::chrono::steady_clock::time_point;

  /// `own` null: without TLS.
  static caucus::result<std::unique_ptr<node_connection>>
  open(const caucus::endpoint& to, const caucus::tls::identity_ptr& own, time_point until);

  /// The request will have this bearer token.
  void authorize(std::string token) { token_ = std::move(token); }
  /// If it fails, the node may have got the request all the same.
  caucus::result<void> send(const node_request& x, time_point until);
  /// The answer's status.
  caucus::result<unsigned> read_status(time_point until);
  /// The next bytes of the answer's body; none at its end.
  caucus::result<std::string> read_some(time_point until);
  /// The whole body, if it isn't too long.
  caucus::result<std::string> read_all(time_point until);

private:
  explicit node_connection(caucus::endpoint to) : to_{std::move(to)} {}

  caucus::result<void> connect(time_point until);
  caucus::result<void> shake_hands(const caucus::tls::identity_ptr& own, time_point until);
  /// Until the socket is ready for it (poll(2)).
  caucus::result<void> wait(short what, time_point until);
  /// More bytes of the answer. False: there are no more.
  caucus::result<bool> receive(time_point until);
  [[nodiscard]] caucus::error lost(const caucus::transport::error_code& why) const;

  const caucus::endpoint to_;
  std::string token_;
  caucus::transport::asio::io_context io_{1}; ///< The socket needs it while it connects.
  std::optional<caucus::transport::stream> stream_;
  boost::beast::flat_buffer received_;
  boost::beast::http::response_parser<boost::beast::http::buffer_body> parser_;
};

} // namespace caucus_tool
