#pragma once

#include "transport/early_bytes.hpp"
#include "transport/ground.hpp"
#include "transport/tls/identity.hpp"
#include "transport/tls/peer_certificate.hpp"

#include <atomic>
#include <cstddef>
#include <mutex>
#include <optional>
#include <span>
#include <sys/types.h>

struct bio_st;

namespace caucus::tls {

/// One encrypted connection. OpenSSL isn't thread-safe for one connection, so there is a lock.
class session final : public transport::layer {
public:
  /// A key should not encrypt more than 2^24.5 records (RFC 8446, 5.5).
  static constexpr uint64_t records_per_key = uint64_t{1} << 23;

  /// If this process's certificate and its authority are replaced in one step, as cert-manager does
  /// it, the peers' files follow within minutes. Their connections stay for so long.
  static constexpr std::chrono::minutes rotation_grace{3};

  /// Whoever comes: `peer` says who that is.
  session(identity_ptr own, transport::ground over);
  /// Dials: the handshake fails if somebody else is there, and nothing was told to them.
  session(identity_ptr own, transport::ground over, expected_node whom);
  ~session() override;
  session(const session&) = delete;
  session& operator=(const session&) = delete;

  status shake_hands() override;
  [[nodiscard]] bool is_ready() const noexcept override { return is_ready_; }
  /// Once the handshake is done.
  [[nodiscard]] const peer_certificate& peer() const noexcept { return *peer_; }

  /// False once renewed files have revoked the peer's certificate, or lack its authority. Nothing
  /// is read or sent then. A certificate that expires ends no connection.
  bool is_still_trusted(std::chrono::steady_clock::time_point now);

  progress read(std::span<std::byte> into) override;
  [[nodiscard]] bool has_more() const override;
  progress peek(std::span<std::byte> into) override;
  /// At most one record.
  ssize_t send(std::span<const iovec> parts) override;
  /// Encrypts what follows with another key, as `send` does by itself after `records_per_key`. Not
  /// after an EAGAIN.
  void renew_key();
  void end() override;
  [[nodiscard]] error failure() const override;

private:
  struct wire {
    transport::ground over;
    bool has_ended = false;
    int failed_errno = 0;
    bool holds_back = false;
    std::string held{}; ///< A key update, which precedes the next record.
  };

  session(identity_ptr own, transport::ground over, std::optional<expected_node> whom);
  static int write_wire(bio_st* of, const char* data, int size);
  static int read_wire(bio_st* of, char* into, int size);
  static long control_wire(bio_st* of, int command, long number, void* pointer);
  static bio_st* open_wire(wire& of);

  progress take(std::span<std::byte> into);
  void change_key();
  status judge();
  void follow_renewals();
  bool keeps_trust();
  status explain(int returned);

  identity_ptr own_; ///< The newest that the peer was checked with.
  const std::optional<expected_node> whom_;
  wire wire_;
  mutable std::mutex mutex_;
  std::unique_ptr<ssl_st, void (*)(ssl_st*)> ssl_;
  std::optional<peer_certificate> peer_;
  std::atomic<bool> is_ready_{false};
  transport::early_bytes early_;
  bool is_drained_ = false; ///< What is here is a record's beginning.
  uint64_t records_ = 0;    ///< Written with this key.
  error failure_;
  /// When the connection ends because the peer is no longer trusted, and why.
  std::optional<std::pair<std::chrono::steady_clock::time_point, error>> distrust_;
};

using session_ptr = std::shared_ptr<session>;

} // namespace caucus::tls
