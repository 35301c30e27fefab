#include "transport/websocket/frames.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

namespace caucus::websocket {

namespace {

constexpr uint8_t final_bit = 0x80;
constexpr uint8_t reserved_bits = 0x70;
constexpr uint8_t opcode_bits = 0x0f;
constexpr uint8_t mask_bit = 0x80;
constexpr uint8_t length_bits = 0x7f;
/// The largest length that fits into the second byte, which is also the limit for control frames.
/// The next two values announce a length of two and of eight bytes.
constexpr uint8_t short_length_max = 125;

size_t long_length_bytes(uint8_t second_byte) {
  const auto length = second_byte & length_bits;
  return length <= short_length_max ? 0 : length == short_length_max + 1 ? 2 : 8;
}

error wrong_frame(const char* what) {
  return {errc::malformed, std::string{"a WebSocket frame "} + what};
}

} // namespace

void append_header(std::vector<std::byte>& to, opcode kind, uint64_t payload_bytes,
                   const std::optional<mask>& hidden_by) {
  const auto length = static_cast<uint8_t>(payload_bytes <= short_length_max ? payload_bytes
                                           : payload_bytes <= UINT16_MAX     ? short_length_max + 1
                                                                         : short_length_max + 2);
  to.push_back(std::byte{final_bit} | static_cast<std::byte>(kind));
  to.push_back(std::byte{length} | (hidden_by ? std::byte{mask_bit} : std::byte{}));
  for (auto i = long_length_bytes(length); i > 0; --i)
    to.push_back(static_cast<std::byte>(payload_bytes >> (8 * (i - 1))));
  if (hidden_by)
    for (const auto x : *hidden_by)
      to.push_back(x);
}

void apply_mask(std::span<std::byte> bytes, const mask& key, uint64_t offset) noexcept {
  std::array<std::byte, sizeof(uint64_t)> wide{};
  for (size_t i = 0; i < wide.size(); ++i)
    wide[i] = key[(offset + i) % key.size()];
  uint64_t pattern = 0;
  std::memcpy(&pattern, wide.data(), sizeof pattern);
  size_t at = 0;
  for (; bytes.size() - at >= sizeof pattern; at += sizeof pattern) {
    uint64_t word = 0;
    std::memcpy(&word, &bytes[at], sizeof word);
    word ^= pattern;
    std::memcpy(&bytes[at], &word, sizeof word);
  }
  for (; at < bytes.size(); ++at)
    bytes[at] ^= wide[at % wide.size()];
}

result<size_t> frame_reader::strip(std::span<std::byte> bytes) {
  size_t kept = 0;
  for (auto rest = bytes; !rest.empty() && !is_closed_;) {
    if (left_ == 0) {
      header_[has_++] = static_cast<uint8_t>(rest.front());
      rest = rest.subspan(1);
      if (has_ < header_bytes())
        continue;
      if (auto begun = begin_frame(); !begun)
        return begun.reason();
    } else {
      const auto part = rest.first(std::min<uint64_t>(left_, rest.size()));
      rest = rest.subspan(part.size());
      if (expects_masks_)
        apply_mask(part, mask_, offset_);
      offset_ += part.size();
      left_ -= part.size();
      if (is_control()) {
        control_.insert(control_.end(), part.begin(), part.end());
      } else {
        std::memmove(&bytes[kept], part.data(), part.size());
        kept += part.size();
      }
    }
    if (left_ == 0)
      end_frame();
  }
  return kept;
}

std::optional<std::vector<std::byte>> frame_reader::take_ping() {
  return std::exchange(ping_, std::nullopt);
}

size_t frame_reader::header_bytes() const noexcept {
  if (has_ < 2)
    return 2;
  return 2 + long_length_bytes(header_[1]) + ((header_[1] & mask_bit) != 0 ? mask_.size() : 0);
}

result<void> frame_reader::begin_frame() {
  has_ = 0;
  offset_ = 0;
  kind_ = static_cast<opcode>(header_[0] & opcode_bits);
  const bool is_final = (header_[0] & final_bit) != 0;
  if ((header_[0] & reserved_bits) != 0)
    return wrong_frame("uses an extension");
  if (((header_[1] & mask_bit) != 0) != expects_masks_)
    return wrong_frame(expects_masks_ ? "has no mask" : "of a server has a mask");
  const auto more = long_length_bytes(header_[1]);
  left_ = more == 0 ? header_[1] & length_bits : 0;
  for (size_t i = 0; i < more; ++i)
    left_ = left_ << 8 | header_[2 + i];
  if (expects_masks_)
    std::memcpy(mask_.data(), &header_[2 + more], mask_.size());
  if (kind_ == opcode::close || kind_ == opcode::ping || kind_ == opcode::pong)
    return is_final && left_ <= short_length_max ? result<void>{}
                                                 : wrong_frame("for control is split or too long");
  if (kind_ != opcode::binary && kind_ != opcode::continuation)
    return wrong_frame("isn't binary");
  if ((kind_ == opcode::continuation) != is_in_message_)
    return wrong_frame("comes out of turn");
  is_in_message_ = !is_final;
  return {};
}

void frame_reader::end_frame() {
  if (kind_ == opcode::ping)
    ping_ = control_;
  is_closed_ = kind_ == opcode::close;
  control_.clear();
}

} // namespace caucus::websocket
