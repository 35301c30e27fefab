#pragma once

#include "transport/ground.hpp"
#include "transport/tls/identity.hpp"
#include "transport/tls/peer_certificate.hpp"

#include <atomic>
#include <cstddef>
#include <mutex>
#include <optional>
#include <span>
#include <sys/types.h>

namespace caucus::tls {

class channel;

/// An encrypted connection of a node or its client: a `channel` with a lock, whose peer is checked
/// at the handshake and after each renewal of the TLS files.
class session final : public transport::layer {
public:
  /// A key should not encrypt more than 2^24.5 records (RFC 8446, 5.5).
  static constexpr uint64_t records_per_key = uint64_t{1} << 23;

  /// If this process's certificate and its authority are replaced in one step, as cert-manager does
  /// it, the peers' files follow within minutes. Their connections stay for so long.
  static constexpr std::chrono::minutes rotation_grace{3};

  /// Accepts any peer, which `peer` then identifies.
  session(identity_ptr own, transport::ground over);
  /// Dials. The handshake fails, before any data is sent, if the certificate isn't that of `whom`.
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
  session(identity_ptr own, transport::ground over, std::optional<expected_node> whom);

  /// Sets `failure_` if the channel has failed.
  status note(status is);
  status judge();
  void follow_renewals();
  bool keeps_trust();

  identity_ptr own_; ///< The newest identity that the peer was checked with.
  const std::optional<expected_node> whom_;
  mutable std::mutex mutex_;
  const std::unique_ptr<channel> channel_;
  std::optional<peer_certificate> peer_;
  std::atomic<bool> is_ready_{false};
  uint64_t records_ = 0; ///< Written with this key.
  error failure_;
  /// When the connection ends because the peer is no longer trusted, and why.
  std::optional<std::pair<std::chrono::steady_clock::time_point, error>> distrust_;
};

using session_ptr = std::shared_ptr<session>;

} // namespace caucus::tls
