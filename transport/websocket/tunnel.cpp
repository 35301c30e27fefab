#include "transport/websocket/tunnel.hpp"

#include "transport/websocket/handshake.hpp"

#include <openssl/rand.h>

#include <algorithm>
#include <cerrno>
#include <stdexcept>
#include <sys/uio.h>
#include <utility>

namespace caucus::websocket {

namespace {

constexpr size_t answer_bytes_max = size_t{8} << 10;
/// Limits the work of one call, so that empty frames can't keep a thread busy for ever.
constexpr size_t vain_bytes_max = size_t{64} << 10;

} // namespace

tunnel::tunnel(transport::ground over) : over_{std::move(over)}, is_ready_{true}, reader_{true} {}

tunnel::tunnel(transport::ground over, const endpoint& to)
  : over_{std::move(over)}, key_{make_key()}, is_ready_{false}, reader_{false} {
  const auto request = write_request(to, key_);
  const auto bytes = std::as_bytes(std::span{request});
  out_.assign(bytes.begin(), bytes.end());
}

tunnel::status tunnel::shake_hands() {
  const std::lock_guard guard{mutex_};
  if (is_ready_)
    return status::done;
  return flush() ? read_answer() : explain_errno(status::wants_write);
}

tunnel::status tunnel::read_answer() {
  for (std::array<char, 1024> part{}; answer_.size() < answer_bytes_max;) {
    const auto n = over_.receive(std::as_writable_bytes(std::span{part}));
    if (n < 0)
      return explain_errno(status::wants_read);
    if (n == 0)
      return fail({errc::unreachable, "the other side hung up instead of opening a WebSocket"});
    answer_.append(part.data(), static_cast<size_t>(n));
    const auto used = read_acceptance(answer_, key_);
    if (!used)
      return fail(used.reason());
    if (*used == 0)
      continue;
    const auto rest = std::as_writable_bytes(std::span{answer_}).subspan(*used);
    const auto payload = reader_.strip(rest);
    if (!payload)
      return fail(payload.reason());
    early_.keep(rest.first(*payload));
    answer_.clear();
    is_ready_ = true;
    return status::done;
  }
  return fail({errc::malformed, "the answer to a request for a WebSocket is too long"});
}

tunnel::progress tunnel::read(std::span<std::byte> into) {
  const std::lock_guard guard{mutex_};
  return early_.read(into, [this](std::span<std::byte> room) { return take(room); });
}

bool tunnel::has_more() const {
  const std::lock_guard guard{mutex_};
  return !early_.empty() || reader_.is_closed()
         || (over_.below() != nullptr && over_.below()->has_more());
}

tunnel::progress tunnel::peek(std::span<std::byte> into) {
  const std::lock_guard guard{mutex_};
  return early_.peek(into, [this](std::span<std::byte> room) { return take(room); });
}

tunnel::progress tunnel::take(std::span<std::byte> into) {
  for (size_t vain = 0; vain < vain_bytes_max;) {
    const auto n = reader_.is_closed() ? 0 : over_.receive(into);
    if (n <= 0)
      return {n == 0 ? status::ended : explain_errno(status::wants_read)};
    const auto payload = reader_.strip(into.first(static_cast<size_t>(n)));
    if (!payload)
      return {fail(payload.reason())};
    answer_ping();
    if (*payload > 0)
      return {status::done, *payload};
    vain += static_cast<size_t>(n);
  }
  return {fail({errc::malformed, "a flood of WebSocket frames without payload"})};
}

ssize_t tunnel::send(std::span<const iovec> parts) {
  if (!is_ready_) {
    errno = EAGAIN;
    return -1;
  }
  const std::lock_guard guard{mutex_};
  if (!flush())
    return -1;
  if (owed_ == 0) {
    for (const auto& x : parts)
      owed_ = std::min(owed_ + x.iov_len, payload_bytes_max);
    make_frame(opcode::binary, parts, owed_);
    if (!flush())
      return -1;
  }
  const auto sent = std::exchange(owed_, 0);
  answer_ping();
  return static_cast<ssize_t>(sent);
}

void tunnel::end() {
  const std::lock_guard guard{mutex_};
  std::array normal{std::byte{1000 >> 8}, std::byte{1000 & 0xff}};
  if (is_ready_ && flush())
    send_control(opcode::close, normal);
  if (over_.below() != nullptr)
    over_.below()->end();
}

error tunnel::failure() const {
  const std::lock_guard guard{mutex_};
  return failure_;
}

void tunnel::make_frame(opcode kind, std::span<const iovec> parts, size_t bytes) {
  const auto hidden_by = key_.empty() ? std::nullopt : std::optional{next_mask()};
  append_header(out_, kind, bytes, hidden_by);
  const auto end = out_.size() + bytes;
  for (const auto& x : parts) {
    const auto* first = static_cast<const std::byte*>(x.iov_base);
    out_.insert(out_.end(), first, first + std::min(x.iov_len, end - out_.size()));
  }
  if (hidden_by)
    apply_mask(std::span{out_}.last(bytes), *hidden_by);
}

/// What the socket doesn't take now goes before the next frame.
void tunnel::send_control(opcode kind, std::span<std::byte> payload) {
  const iovec part{payload.data(), payload.size()};
  make_frame(kind, {&part, 1}, payload.size());
  flush();
}

/// Waits while another frame is partly sent. The call that finishes that frame sends the answer.
void tunnel::answer_ping() {
  if (!out_.empty())
    return;
  if (auto ping = reader_.take_ping())
    send_control(opcode::pong, *ping);
}

bool tunnel::flush() {
  while (sent_ < out_.size()) {
    const auto n = over_.send(std::span{out_}.subspan(sent_));
    if (n < 0)
      return false;
    sent_ += static_cast<size_t>(n);
  }
  out_.clear();
  sent_ = 0;
  return true;
}

/// Makes several masks at once, because a call of OpenSSL costs more than a small frame.
mask tunnel::next_mask() {
  if (masks_.empty()) {
    masks_.resize(64);
    if (RAND_bytes(reinterpret_cast<unsigned char*>(masks_.data()),
                   static_cast<int>(masks_.size() * sizeof(mask)))
        != 1)
      throw std::runtime_error{"OpenSSL has no random bytes"};
  }
  const auto next = masks_.back();
  masks_.pop_back();
  return next;
}

tunnel::status tunnel::fail(error why) {
  failure_ = std::move(why);
  return status::failed;
}

tunnel::status tunnel::explain_errno(status if_not_yet) {
  return errno == EAGAIN ? if_not_yet : fail(over_.failure(errno));
}

} // namespace caucus::websocket
