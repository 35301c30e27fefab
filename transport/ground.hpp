#pragma once

#include "transport/layer.hpp"

#include <utility>

namespace caucus::transport {

/// What a layer reads from and writes to: a socket, or another layer over it.
class ground {
public:
  ground(int descriptor) : descriptor_{descriptor} {}
  ground(layer_ptr below) : below_{std::move(below)} {}

  /// As `recv` and `send` with `MSG_DONTWAIT`, but never EINTR, ENOBUFS or SIGPIPE. After an EAGAIN
  /// of `send` the same bytes have to come again.
  [[nodiscard]] ssize_t receive(std::span<std::byte> into) const;
  [[nodiscard]] ssize_t send(std::span<const std::byte> from) const;

  /// Null: the socket itself.
  [[nodiscard]] layer* below() const noexcept { return below_.get(); }
  /// The error for a call that has failed with this `errno`.
  [[nodiscard]] error failure(int failed_errno) const;

private:
  int descriptor_ = -1;
  layer_ptr below_;
};

} // namespace caucus::transport
