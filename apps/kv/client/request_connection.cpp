#include "apps/kv/client/request_connection.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <stdexcept>
#include <unistd.h>

namespace kv {

namespace {

using caucus::tls::channel;

/// Whether the server has sent an alert that refuses a client's certificate, or its lack.
bool has_certificate_alert(const channel& encrypted) {
  constexpr std::array alerts{
    SSL_AD_HANDSHAKE_FAILURE,   SSL_AD_BAD_CERTIFICATE,     SSL_AD_UNSUPPORTED_CERTIFICATE,
    SSL_AD_CERTIFICATE_REVOKED, SSL_AD_CERTIFICATE_EXPIRED, SSL_AD_CERTIFICATE_UNKNOWN,
    SSL_AD_UNKNOWN_CA,          SSL_AD_CERTIFICATE_REQUIRED};
  return std::ranges::count(alerts, encrypted.last_cause().reason - SSL_AD_REASON_OFFSET) != 0;
}

/// As in etcdctl, a name counts only among the certificate's alternative names.
channel::ssl_ptr make_ssl_for(SSL_CTX* context, std::string host) {
  channel::ssl_ptr ssl{SSL_new(context)};
  if (!ssl)
    throw std::bad_alloc{};
  SSL_set_hostflags(ssl.get(), X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
  const bool is_address =
    X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl.get()), host.c_str()) == 1;
  if (!is_address
      && (SSL_set1_host(ssl.get(), host.c_str()) != 1
          || SSL_ctrl(ssl.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
                      host.data())
               != 1))
    throw std::invalid_argument{"--nodes: " + host + " isn't a valid name for TLS"};
  return ssl;
}

} // namespace

request_tls::request_tls(const client_target& target) {
  const auto check = [](int returned, const std::string& option, const std::string& path) {
    if (returned != 1)
      throw std::invalid_argument{option + ' ' + path + " can't be used: "
                                  + (::access(path.c_str(), R_OK) != 0
                                       ? std::strerror(errno)
                                       : caucus::tls::take_openssl_error())};
  };
  auto* const own = context.get();
  if (own == nullptr)
    throw std::bad_alloc{};
  SSL_CTX_set_min_proto_version(own, TLS1_2_VERSION);
  SSL_CTX_set_verify(own, SSL_VERIFY_PEER, nullptr);
  if (target.ca_file.empty())
    SSL_CTX_set_default_verify_paths(own);
  else
    check(SSL_CTX_load_verify_file(own, target.ca_file.c_str()), "--cacert", target.ca_file);
  if (target.cert_file.empty())
    return;
  check(SSL_CTX_use_certificate_chain_file(own, target.cert_file.c_str()), "--cert",
        target.cert_file);
  check(SSL_CTX_use_PrivateKey_file(own, target.key_file.c_str(), SSL_FILETYPE_PEM), "--key",
        target.key_file);
  if (SSL_CTX_check_private_key(own) != 1)
    throw std::invalid_argument{"--key " + target.key_file + " isn't the key of --cert"};
}

caucus::result<void> request_connection::open(const request_tls* tls, time_point deadline) {
  if (!node_.is_encrypted)
    return connect(nullptr, deadline);
  const auto encrypt = [&](int socket) {
    return channel_ =
             std::make_shared<channel>(make_ssl_for(tls->context.get(), node_.address.host), socket,
                                       channel::options{.is_client = true});
  };
  return connect(encrypt, deadline);
}

bool request_connection::is_tls_refusal() const {
  if (!channel_)
    return false;
  const auto& cause = channel_->last_cause();
  return channel_->is_ready()
           ? has_certificate_alert(*channel_)
           : cause.kind == SSL_ERROR_SSL && cause.reason != SSL_R_UNEXPECTED_EOF_WHILE_READING;
}

std::string request_connection::describe(const caucus::error& failure) const {
  const auto node = to_string(node_.address) + ": ";
  if (channel_ && SSL_get_verify_result(channel_->ssl()) != X509_V_OK)
    return node + failure.what + "; check --cacert, and the host in --nodes";
  if (channel_ && has_certificate_alert(*channel_))
    return node + "it refuses this client: " + channel_->last_cause().text
           + "; check --cert and --key";
  if (channel_ && !channel_->is_ready())
    return node + "the TLS handshake has failed: " + failure.what
           + (failure.code == caucus::errc::timeout ? "; the node hangs, or this port has no TLS"
                                                    : "; does this port have TLS?");
  if (has_ended_without_response() || failure.code == caucus::errc::malformed)
    return node + "it ends the connection; is this the node's address for clients?"
           + (channel_ ? "" : " If it has TLS, give --cacert");
  return node + failure.what;
}

} // namespace kv
