#pragma once

#include "tls/run_credentials.hpp"
#include "transport/hello.hpp"
#include "transport/tls/session.hpp"
#include "transport/wire_format.hpp"

#include <doctest/doctest.h>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <string>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>
#include <utility>
#include <vector>

namespace caucus::transport {

/// A socket that says whatever a test wants, to a port of ours.
class raw_client {
public:
  raw_client() : descriptor_{::socket(AF_INET, SOCK_STREAM, 0)} {
    REQUIRE(descriptor_ >= 0);
    const timeval patience{10, 0};
    ::setsockopt(descriptor_, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  }
  explicit raw_client(const endpoint& where, tls::credentials_ptr own = tls::run_credentials())
    : raw_client{} {
    own_ = std::move(own);
    connect(where);
  }
  raw_client(const raw_client&) = delete;
  raw_client& operator=(const raw_client&) = delete;
  ~raw_client() { ::close(descriptor_); }

  void connect(const endpoint& where) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(where.port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    REQUIRE(::connect(descriptor_, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
    if (own_)
      inside_ = std::make_unique<tls::session>(own_->current(), descriptor_,
                                               tls::expected_node{"127.0.0.1", {}});
  }

  /// With a reset, since it may have been sent something that it didn't read.
  void hang_up() { ::close(std::exchange(descriptor_, -1)); }

  void send(std::span<const std::byte> bytes) {
    // The other side may hang up in between, which is what many tests want.
    while (!bytes.empty()) {
      const auto n = send_some(bytes);
      if (n <= 0)
        return;
      bytes = bytes.subspan(static_cast<size_t>(n));
    }
  }
  void send(std::string_view text) { send(std::as_bytes(std::span{text.data(), text.size()})); }
  void send(const frame& x) { send(x.bytes()); }

  /// Up to `bytes`, fewer only if the peer hung up.
  std::vector<std::byte> receive(size_t bytes) {
    std::vector<std::byte> got(bytes);
    size_t have = 0;
    while (have < bytes) {
      const auto n = receive_some(std::span{got}.subspan(have));
      if (n <= 0) {
        timed_out_ = n < 0 && (errno == EAGAIN || errno == EWOULDBLOCK);
        break;
      }
      have += static_cast<size_t>(n);
    }
    got.resize(have);
    return got;
  }

  /// All until the other side hangs up.
  std::string receive_text() {
    std::string text;
    for (auto piece = receive(1); !piece.empty(); piece = receive(1))
      text.push_back(static_cast<char>(piece[0]));
    return text;
  }

  /// Whether the other side hangs up, in time; what it says before is skipped.
  bool is_hung_up_on() {
    constexpr size_t piece = 64 << 10;
    while (receive(piece).size() == piece)
      ;
    return !timed_out_;
  }

  hello_reply greet(const hello& x) {
    send(encode(x));
    const auto head = receive(frame_header_bytes);
    REQUIRE(head.size() == frame_header_bytes);
    const auto header =
      parse_header(std::span<const std::byte>{head}.first<frame_header_bytes>(), hello_bytes_max);
    REQUIRE(header.ok());
    REQUIRE(header->kind == frame_kind::hello_reply);
    const auto reply = decode_hello_reply(receive(header->length));
    REQUIRE(reply.ok());
    if (reply->refused == errc::none)
      send(make_keep_alive()); // It agrees in turn.
    return *reply;
  }

private:
  ssize_t send_some(std::span<const std::byte> bytes) {
    if (!inside_)
      return ::send(descriptor_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    const iovec part{const_cast<std::byte*>(bytes.data()), bytes.size()};
    for (;;) {
      const auto n = is_greeted() ? inside_->send({&part, 1}) : -1;
      if (n >= 0 || !inside_->is_ready() || errno != EAGAIN || !wait(POLLOUT))
        return n;
    }
  }
  ssize_t receive_some(std::span<std::byte> into) {
    if (!inside_)
      return ::recv(descriptor_, into.data(), into.size(), 0);
    while (is_greeted()) {
      const auto [is, n] = inside_->read(into);
      if (is != tls::session::status::wants_read)
        return static_cast<ssize_t>(n);
      if (!wait(POLLIN))
        return -1;
    }
    return 0;
  }
  /// Silent ones don't even say hello in TLS.
  bool is_greeted() {
    while (!inside_->is_ready()) {
      const auto is = inside_->shake_hands();
      if (is == tls::session::status::failed
          || (is == tls::session::status::wants_read && !wait(POLLIN)))
        return false;
    }
    return true;
  }
  /// Errno is EAGAIN if that is in vain.
  bool wait(short what) const {
    pollfd one{descriptor_, what, 0};
    const bool is_ready = ::poll(&one, 1, 10'000) == 1;
    errno = EAGAIN;
    return is_ready;
  }

  int descriptor_;
  tls::credentials_ptr own_ = tls::run_credentials();
  std::unique_ptr<tls::session> inside_; ///< In a run over TLS.
  bool timed_out_ = false;
};

inline hello make_hello(uint64_t from, uint64_t to, uint64_t boot = 1) {
  hello x;
  x.from = {cluster_id{7}, node_id{from}, directory_id{100 + from}, boot_count{boot}};
  x.to = node_id{to};
  return x;
}

} // namespace caucus::transport
