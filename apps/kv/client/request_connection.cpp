#include "apps/kv/client/request_connection.hpp"

#include "base/endpoint.hpp"

#include <boost/asio/connect.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/write.hpp>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <limits>
#include <netinet/tcp.h>
#include <stdexcept>
#include <sys/socket.h>
#include <unistd.h>

namespace kv {

namespace {

/// Whether the error is an alert with which a server refuses a client's certificate, or its lack.
bool is_certificate_alert(const boost::beast::error_code& error) {
  constexpr std::array alerts{
    SSL_AD_HANDSHAKE_FAILURE,   SSL_AD_BAD_CERTIFICATE,     SSL_AD_UNSUPPORTED_CERTIFICATE,
    SSL_AD_CERTIFICATE_REVOKED, SSL_AD_CERTIFICATE_EXPIRED, SSL_AD_CERTIFICATE_UNKNOWN,
    SSL_AD_UNKNOWN_CA,          SSL_AD_CERTIFICATE_REQUIRED};
  const int reason = ERR_GET_REASON(static_cast<unsigned long>(error.value()));
  return error.category() == boost::asio::error::get_ssl_category()
         && std::find(alerts.begin(), alerts.end(), reason - SSL_AD_REASON_OFFSET) != alerts.end();
}

} // namespace

request_tls::request_tls(const client_target& target) {
  boost::beast::error_code error;
  const auto check = [&error](const std::string& option, const std::string& path) {
    if (error)
      throw std::invalid_argument{
        option + ' ' + path + " can't be used: "
        + (::access(path.c_str(), R_OK) != 0 ? std::strerror(errno) : error.message())};
  };
  SSL_CTX_set_min_proto_version(context.native_handle(), TLS1_2_VERSION);
  context.set_verify_mode(boost::asio::ssl::verify_peer);
  if (target.ca_file.empty())
    context.set_default_verify_paths();
  else
    context.load_verify_file(target.ca_file, error);
  check("--cacert", target.ca_file);
  if (target.cert_file.empty())
    return;
  context.use_certificate_chain_file(target.cert_file, error);
  check("--cert", target.cert_file);
  context.use_private_key_file(target.key_file, boost::asio::ssl::context::pem, error);
  check("--key", target.key_file);
  if (SSL_CTX_check_private_key(context.native_handle()) != 1)
    throw std::invalid_argument{"--key " + target.key_file + " isn't the key of --cert"};
}

request_connection::request_connection(node_url node,
                                       std::chrono::steady_clock::time_point deadline)
  : node_{std::move(node)}, deadline_{deadline} {
  // Not `boost::none`, with which Boost 1.74 rejects every Content-Length as too large.
  parser_.body_limit(std::numeric_limits<uint64_t>::max());
}

template <class Initiator>
request_connection::error_code request_connection::run_to_completion(const Initiator& initiate) {
  error_code result = boost::asio::error::operation_aborted;
  initiate([&result](error_code error, const auto&...) { result = error; });
  io_.restart();
  io_.run();
  return result;
}

template <class Initiator>
request_connection::error_code request_connection::run_on_stream(const Initiator& initiate) {
  return run_to_completion([&](auto on_done) {
    if (encrypted_)
      initiate(*encrypted_, std::move(on_done));
    else
      initiate(stream_, std::move(on_done));
  });
}

request_connection::error_code request_connection::connect(request_tls* tls) {
  boost::asio::ip::tcp::resolver resolver{io_};
  error_code error;
  const auto addresses =
    resolver.resolve(node_.address.host, std::to_string(node_.address.port), error);
  stream_.expires_at(deadline_);
  if (!error)
    error = run_to_completion(
      [&](auto on_done) { stream_.async_connect(addresses, std::move(on_done)); });
  if (!error && node_.is_encrypted)
    error = start_tls(*tls);
  is_connected_ = !error;
  return error;
}

request_connection::error_code request_connection::start_tls(request_tls& tls) {
  auto& encrypted = encrypted_.emplace(stream_, tls.context);
  auto* const session = encrypted.native_handle();
  auto host = node_.address.host;
  const bool is_address = X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(session), host.c_str()) == 1;
  // As in etcdctl, a name counts only among the certificate's alternative names.
  SSL_set_hostflags(session, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
  if (!is_address
      && (SSL_set1_host(session, host.c_str()) != 1
          || SSL_ctrl(session, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, host.data())
               != 1))
    return boost::asio::error::invalid_argument;
  stream_.socket().set_option(boost::asio::ip::tcp::no_delay{true});
  stream_.expires_at(deadline_);
  return run_to_completion([&](auto on_done) {
    encrypted.async_handshake(boost::asio::ssl::stream_base::client, std::move(on_done));
  });
}

request_connection::error_code request_connection::send(const std::string& method,
                                                        const std::string& path,
                                                        const std::string& body,
                                                        const std::string& token) {
  using boost::beast::http::field;
  boost::beast::http::request<boost::beast::http::string_body> request;
  request.method_string(method);
  request.target(path);
  request.set(field::host, to_string(node_.address));
  request.set(field::content_type, "application/json");
  if (!token.empty())
    request.set(field::authorization, token);
  request.body() = body;
  request.prepare_payload();
  stream_.expires_at(deadline_);
  return run_on_stream([&](auto& stream, auto on_done) {
    boost::beast::http::async_write(stream, request, std::move(on_done));
  });
}

request_connection::error_code request_connection::read() {
  error_code error;
  while (!error && !parser_.is_done())
    error = read_some(false);
  return error;
}

request_connection::error_code request_connection::read_some(bool has_first_line) {
  constexpr size_t read_bytes = size_t{64} << 10;
  buffer_.reserve(read_bytes); // Beast would otherwise read 512 bytes at a time.
  if (has_first_line) {
    enable_keepalive();
    stream_.expires_never();
  } else {
    stream_.expires_at(deadline_);
  }
  return run_on_stream([&](auto& stream, auto on_done) {
    boost::beast::http::async_read_some(stream, buffer_, parser_, std::move(on_done));
  });
}

bool request_connection::is_tls_refusal(error_code error) const {
  return is_connected_ ? is_certificate_alert(error)
                       : error.category() == boost::asio::error::get_ssl_category();
}

std::string request_connection::describe(error_code error) {
  const auto node = to_string(node_.address) + ": ";
  if (const auto verdict = encrypted_ ? SSL_get_verify_result(encrypted_->native_handle()) : 0;
      verdict != X509_V_OK)
    return node + "its certificate is refused: " + X509_verify_cert_error_string(verdict)
           + "; check --cacert, and the host in --nodes";
  if (is_certificate_alert(error))
    return node + "it refuses this client: " + error.message() + "; check --cert and --key";
  if (encrypted_ && !is_connected_)
    return node + "the TLS handshake has failed: " + error.message() + "; does this port have TLS?";
  if (error == boost::beast::http::error::end_of_stream
      || error == boost::beast::http::error::bad_version)
    return node + "it ends the connection; is this the node's address for clients?"
           + (encrypted_ ? "" : " If it has TLS, give --cacert");
  return node + error.message();
}

/// Without TCP keepalive, a machine that has lost power would look like an idle store.
void request_connection::enable_keepalive() {
  const int socket = stream_.socket().native_handle();
  for (const auto& [level, name, value] : {std::array{SOL_SOCKET, SO_KEEPALIVE, 1},
                                           {IPPROTO_TCP, TCP_KEEPIDLE, 10},
                                           {IPPROTO_TCP, TCP_KEEPINTVL, 5},
                                           {IPPROTO_TCP, TCP_KEEPCNT, 3}})
    static_cast<void>(::setsockopt(socket, level, name, &value, sizeof value));
}

} // namespace kv
