#pragma once

#include "base/endpoint.hpp"
#include "transport/early_bytes.hpp"
#include "transport/ground.hpp"
#include "transport/websocket/frames.hpp"

#include <atomic>
#include <mutex>
#include <string>

namespace caucus::websocket {

/// A stream of bytes inside a WebSocket, so that it passes HTTP proxies (docs/adr/0030). Belongs to
/// its connection. Any thread may send while another one reads.
class tunnel final : public transport::layer {
public:
  /// The largest frame that is sent. A tunnel buffers only one such frame.
  static constexpr size_t payload_bytes_max = UINT16_MAX;

  /// For a connection whose request the HTTP server has accepted.
  explicit tunnel(transport::ground over);
  /// Dials: the handshake asks for the WebSocket.
  tunnel(transport::ground over, const endpoint& to);

  status shake_hands() override;
  [[nodiscard]] bool is_ready() const noexcept override { return is_ready_; }
  progress read(std::span<std::byte> into) override;
  [[nodiscard]] bool has_more() const override;
  progress peek(std::span<std::byte> into) override;
  ssize_t send(std::span<const iovec> parts) override;
  void end() override;
  [[nodiscard]] error failure() const override;

private:
  // All of these hold the lock.
  status read_answer();
  progress take(std::span<std::byte> into);
  void make_frame(opcode kind, std::span<const iovec> parts, size_t bytes);
  void send_control(opcode kind, std::span<std::byte> payload);
  void answer_ping();
  /// True if nothing is left in `out_`; else `errno` says why.
  bool flush();
  mask next_mask();
  status fail(error why);
  status explain_errno(status if_not_yet);

  const transport::ground over_;
  const std::string key_; ///< Empty on the side that was dialled.
  std::atomic<bool> is_ready_;
  mutable std::mutex mutex_; ///< Guards what follows.
  frame_reader reader_;
  std::string answer_;           ///< The response to the request, until it is complete.
  transport::early_bytes early_; ///< Of payload.
  std::vector<std::byte> out_;   ///< The request or one frame, on its way.
  size_t sent_ = 0;              ///< The bytes of `out_` that are sent.
  size_t owed_ = 0;         ///< The caller's bytes in `out_`, which `send` hasn't reported yet.
  std::vector<mask> masks_; ///< Unused ones.
  error failure_;
};

} // namespace caucus::websocket
