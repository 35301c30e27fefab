#pragma once

#include "caucus/error.hpp"
#include "transport/http/exchange.hpp"
#include "transport/tls/peer_certificate.hpp"

#include <functional>

namespace caucus {

/// Lets a program that has users of its own restrict the node's port and its admin port, as
/// `caucus-kv` does. It is asked only after certificates and tokens have admitted a visitor, so it
/// can't widen access. The node calls it on its I/O threads, from `node::start` on.
class port_policy {
public:
  virtual ~port_policy() = default;

  /// Whether the holder of this certificate may send frames, as a node or as a client. It is asked
  /// again while the connection is open. Connections without TLS aren't checked.
  virtual result<void> admit_frames(const tls::peer_certificate& shown) = 0;

  /// Either calls `serve` or answers the request, at once or later on any thread. `shown` is null
  /// without TLS, and lives as long as the exchange.
  virtual void admit_request(const http::exchange_ptr& exchange, const tls::peer_certificate* shown,
                             std::function<void()> serve) = 0;

  /// Whether the restrictions are in force. `/v1/status` shows this as `is_restricted`.
  [[nodiscard]] virtual bool is_restricted() const = 0;
};

} // namespace caucus
