#pragma once

#include "transport/early_bytes.hpp"
#include "transport/layer.hpp"
#include "transport/tls/openssl.hpp"

namespace kv::port {

/// The server's side of one encrypted client connection. Unlike other layers it has no lock: one
/// thread at a time uses it, and the connection passes from thread to thread as a whole.
class tls_layer final : public caucus::transport::layer {
public:
  using ssl_ptr = caucus::tls::openssl_ptr<SSL, SSL_free>;

  /// With `names_user`, the common name of the client's certificate becomes `user()`.
  tls_layer(ssl_ptr ssl, int socket, bool names_user);
  tls_layer(const tls_layer&) = delete;
  tls_layer& operator=(const tls_layer&) = delete;

  status shake_hands() override;
  [[nodiscard]] bool is_ready() const noexcept override { return is_ready_; }
  /// The protocol that ALPN has chosen, or an empty string.
  [[nodiscard]] std::string_view protocol() const;

  progress read(std::span<std::byte> into) override;
  [[nodiscard]] bool has_more() const override;
  progress peek(std::span<std::byte> into) override;
  /// Sends several records with one system call.
  ssize_t send(std::span<const iovec> parts) override;
  void end() override;
  [[nodiscard]] std::string_view user() const noexcept override { return user_; }
  [[nodiscard]] caucus::error failure() const override {
    return {caucus::errc::malformed, failure_};
  }

private:
  static const BIO_METHOD* socket_method();
  static int on_write(BIO* bio, const char* data, int size);
  static int on_read(BIO* bio, char* into, int size);
  static long on_control(BIO* bio, int command, long number, void* pointer);

  progress decrypt(std::span<std::byte> into);
  /// Writes `records_` to the socket. Returns false, with `errno` set, if some remain.
  bool flush();
  status explain(int returned);

  const ssl_ptr ssl_;
  const int socket_;
  const bool names_user_;
  caucus::transport::early_bytes early_;
  std::string records_;    ///< Encrypted bytes that the socket hasn't taken yet.
  size_t plain_bytes_ = 0; ///< How many of the caller's bytes are in `records_`.
  bool is_ready_ = false;
  bool is_drained_ = false; ///< OpenSSL holds at most the beginning of a record.
  bool has_ended_ = false;
  int socket_error_ = 0;
  std::string user_;
  std::string failure_;
};

} // namespace kv::port
