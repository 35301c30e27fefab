#pragma once

#include "apps/kv/client/client_target.hpp"
#include "transport/http/blocking_request.hpp"
#include "transport/tls/channel.hpp"

namespace kv {

/// The certificates of a client, loaded once for all its connections.
struct request_tls {
  /// Throws `std::invalid_argument` if a file can't be used.
  explicit request_tls(const client_target& target);

  caucus::tls::openssl_ptr<SSL_CTX, SSL_CTX_free> context{SSL_CTX_new(TLS_client_method())};
};

/// A request to a node of the store, with etcd's rules for TLS.
class request_connection : public caucus::http::blocking_request {
public:
  explicit request_connection(const node_url& node) : blocking_request{node.address}, node_{node} {}

  /// `tls` may be null if the node isn't encrypted.
  caucus::result<void> open(const request_tls* tls, time_point deadline);

  /// Whether one side has refused the other in the TLS handshake, so that the node hasn't seen the
  /// request. With TLS 1.3, a client learns that its certificate was refused only when it reads.
  [[nodiscard]] bool is_tls_refusal() const;
  /// The node's address and the error, for people.
  [[nodiscard]] std::string describe(const caucus::error& failure) const;

private:
  const node_url node_;
  std::shared_ptr<caucus::tls::channel> channel_;
};

} // namespace kv
