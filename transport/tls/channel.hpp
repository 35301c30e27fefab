#pragma once

#include "transport/early_bytes.hpp"
#include "transport/ground.hpp"
#include "transport/tls/openssl.hpp"

namespace caucus::tls {

/// Encrypts one connection with an `SSL` object that its owner has set up. Unlike other layers it
/// has no lock: one thread at a time uses it. `session` adds a lock, and the rules for nodes.
class channel final : public transport::layer {
public:
  using ssl_ptr = openssl_ptr<SSL, SSL_free>;

  struct options {
    bool is_client = false;
    bool names_user = false; ///< The common name of the peer's certificate becomes `user()`.
    std::string_view answer_to_http{}; ///< Sent to a client that speaks plain HTTP.
  };
  /// What the last call has failed with.
  struct cause {
    int kind = SSL_ERROR_NONE; ///< As `SSL_get_error` returns it.
    int reason = 0;            ///< OpenSSL's reason code, such as that of a received alert.
    int socket_error = 0;      ///< An `errno`.
    std::string text{};        ///< OpenSSL's.
  };

  channel(ssl_ptr ssl, transport::ground over, const options& how);
  channel(const channel&) = delete;
  channel& operator=(const channel&) = delete;

  /// The layer below must be ready.
  status shake_hands() override;
  [[nodiscard]] bool is_ready() const noexcept override { return is_ready_; }
  /// The protocol that ALPN has chosen, or an empty string.
  [[nodiscard]] std::string_view protocol() const;

  progress read(std::span<std::byte> into) override;
  [[nodiscard]] bool has_more() const override;
  progress peek(std::span<std::byte> into) override;
  /// Sends several records with one system call. Each part begins a record.
  ssize_t send(std::span<const iovec> parts) override;
  /// Encrypts what follows with another key.
  void renew_key();
  void end() override;
  [[nodiscard]] std::string_view user() const noexcept override { return user_; }
  [[nodiscard]] error failure() const override;

  [[nodiscard]] const cause& last_cause() const noexcept { return cause_; }
  [[nodiscard]] SSL* ssl() const noexcept { return ssl_.get(); }
  [[nodiscard]] const transport::ground& over() const noexcept { return over_; }

private:
  static const BIO_METHOD* bio_method();
  static int on_write(BIO* bio, const char* data, int size);
  static int on_read(BIO* bio, char* into, int size);
  static long on_control(BIO* bio, int command, long number, void* pointer);

  progress decrypt(std::span<std::byte> into);
  /// Sends `records_`. Returns false, with `errno` set, if some remain.
  bool flush();
  status explain(int returned);

  const ssl_ptr ssl_;
  const transport::ground over_;
  const options how_;
  transport::early_bytes early_;
  std::string records_;    ///< Encrypted bytes that the socket hasn't taken yet.
  size_t plain_bytes_ = 0; ///< How many of the caller's bytes are in `records_`.
  bool is_ready_ = false;
  bool is_drained_ = false; ///< OpenSSL holds at most the beginning of a record.
  bool has_ended_ = false;
  std::string user_;
  cause cause_;
};

} // namespace caucus::tls
