#pragma once

// The frames of a WebSocket (RFC 6455, section 5). Pure.

#include "base/result.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace caucus::websocket {

enum class opcode : uint8_t { continuation = 0, binary = 2, close = 8, ping = 9, pong = 10 };

/// The client masks its payloads, so that they can't mislead a proxy.
using mask = std::array<std::byte, 4>;

/// The header of a frame that is a whole message.
void append_header(std::vector<std::byte>& to, opcode kind, uint64_t payload_bytes,
                   const std::optional<mask>& hidden_by);

/// Masks or unmasks bytes that begin at `offset` of a payload.
void apply_mask(std::span<std::byte> bytes, const mask& key, uint64_t offset = 0) noexcept;

/// Turns frames into the stream of their payloads. It ignores the boundaries of messages, so it
/// needs no buffer for frames of any size.
class frame_reader {
public:
  explicit frame_reader(bool expects_masks) : expects_masks_{expects_masks} {}

  /// Takes the next bytes of the connection, cut anywhere, and moves what is payload to their
  /// front. Returns how much that is.
  result<size_t> strip(std::span<std::byte> bytes);

  /// The other side has said that nothing follows.
  [[nodiscard]] bool is_closed() const noexcept { return is_closed_; }
  /// The payload of the newest ping; only that needs an answer.
  std::optional<std::vector<std::byte>> take_ping();

private:
  [[nodiscard]] size_t header_bytes() const noexcept;
  result<void> begin_frame();
  void end_frame();
  [[nodiscard]] bool is_control() const noexcept { return kind_ >= opcode::close; }

  const bool expects_masks_;
  std::array<uint8_t, 14> header_{};
  size_t has_ = 0; ///< The bytes of the header that have arrived.
  opcode kind_ = opcode::binary;
  mask mask_{};
  uint64_t offset_ = 0;
  uint64_t left_ = 0;          ///< Of the payload; 0: a header is next.
  bool is_in_message_ = false; ///< Its last frame is still to come.
  bool is_closed_ = false;
  std::vector<std::byte> control_;
  std::optional<std::vector<std::byte>> ping_;
};

} // namespace caucus::websocket
