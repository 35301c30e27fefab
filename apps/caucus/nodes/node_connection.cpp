#include "apps/caucus/nodes/node_connection.hpp"

#include "apps/caucus/nodes/resolved.hpp"
#include "transport/dial.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <limits>
#include <netinet/tcp.h>
#include <poll.h>

namespace caucus_tool {

using caucus::endpoint;
using caucus::errc;
using caucus::error;
using caucus::result;
using caucus::tls::session;
namespace transport = caucus::transport;
namespace asio = transport::asio;
namespace http = boost::beast::http;

namespace {

constexpr size_t answer_bytes_max = size_t{64} << 20;
constexpr size_t part_bytes = size_t{64} << 10;
constexpr uint32_t header_bytes_max = 64 << 10;

std::chrono::milliseconds left_until(node_connection::time_point until) {
  const auto left =
    std::chrono::ceil<std::chrono::milliseconds>(until - std::chrono::steady_clock::now());
  return std::clamp(left, std::chrono::milliseconds{0}, std::chrono::milliseconds{3'600'000});
}

/// A machine without power says nothing; a node that makes a large snapshot doesn't either.
void notice_death(int socket) {
  for (const auto& [level, name, value] : {std::array{SOL_SOCKET, SO_KEEPALIVE, 1},
                                           {IPPROTO_TCP, TCP_KEEPIDLE, 10},
                                           {IPPROTO_TCP, TCP_KEEPINTVL, 5},
                                           {IPPROTO_TCP, TCP_KEEPCNT, 3}})
    static_cast<void>(::setsockopt(socket, level, name, &value, sizeof value));
}

} // namespace

result<std::unique_ptr<node_connection>>
node_connection::open(const endpoint& to, const caucus::tls::identity_ptr& own, time_point until) {
  std::unique_ptr<node_connection> made{new node_connection{to}};
  made->parser_.eager(true);
  made->parser_.header_limit(header_bytes_max);
  // Boost 1.74 compares a length with `none` as if that were less.
  made->parser_.body_limit(std::numeric_limits<uint64_t>::max());
  if (auto done = made->connect(until); !done)
    return std::move(done).reason();
  if (own)
    if (auto done = made->shake_hands(own, until); !done)
      return std::move(done).reason();
  return made;
}

result<void> node_connection::connect(time_point until) {
  auto places = resolved(to_, until);
  if (!places)
    return std::move(places).reason();
  std::optional<result<transport::dial::reached>> outcome;
  const auto attempt = std::make_shared<transport::dial>(io_, *std::move(places));
  attempt->start(left_until(until) + std::chrono::milliseconds{1},
                 [&](result<transport::dial::reached> x) { outcome = std::move(x); });
  while (!outcome && io_.run_one_until(until) != 0) {
  }
  attempt->cancel();
  if (!outcome)
    return error{errc::timeout, "it can't be reached in time"};
  if (!*outcome) // "127.0.0.1:7101: Connection refused", which the caller's text begins with, too.
    return error{errc::unreachable, outcome->reason().what.starts_with(to_string(to_) + ": ")
                                      ? outcome->reason().what.substr(to_string(to_).size() + 2)
                                      : outcome->reason().what};
  stream_.emplace(std::move(*(*outcome)->socket));
  transport::error_code ignored;
  stream_->socket.non_blocking(true, ignored); // `native_non_blocking` would still let it wait.
  stream_->socket.set_option(asio::ip::tcp::no_delay{true}, ignored);
  notice_death(stream_->socket.native_handle());
  return {};
}

result<void> node_connection::shake_hands(const caucus::tls::identity_ptr& own, time_point until) {
  stream_->encrypted = std::make_shared<session>(own, stream_->socket.native_handle(),
                                                 caucus::tls::expected_node{to_.host, {}});
  for (;;) {
    const auto at = stream_->encrypted->shake_hands();
    if (at == session::status::done)
      return {};
    if (at != session::status::wants_read && at != session::status::wants_write)
      return error{errc::unreachable, stream_->encrypted->failure().what};
    if (auto ready = wait(at == session::status::wants_read ? POLLIN : POLLOUT, until); !ready)
      return ready;
  }
}

result<void> node_connection::wait(short what, time_point until) {
  pollfd socket{stream_->socket.native_handle(), what, 0};
  for (;;) {
    const auto left = left_until(until);
    const int ready = ::poll(&socket, 1, static_cast<int>(left.count()));
    if (ready > 0)
      return {};
    if (ready == 0)
      return error{errc::timeout, "it doesn't answer in time"};
    if (errno != EINTR)
      return error{errc::io_failed, std::strerror(errno)};
  }
}

error node_connection::lost(const transport::error_code& why) const {
  if (stream_->encrypted && !stream_->encrypted->failure().what.empty())
    return {errc::unreachable, stream_->encrypted->failure().what};
  return {errc::unreachable, why == asio::error::eof ? "it ended the connection" : why.message()};
}

result<void> node_connection::send(const node_request& x, time_point until) {
  std::string text = (x.body ? "POST " : "GET ") + x.path + " HTTP/1.1\r\nHost: " + to_string(to_)
                     + "\r\nConnection: close\r\nAccept: " + x.accept
                     + "\r\nUser-Agent: caucus\r\n";
  if (!token_.empty())
    text += "Authorization: Bearer " + token_ + "\r\n";
  for (const auto& [name, value] : x.headers)
    text.append(name).append(": ").append(value).append("\r\n");
  if (x.body)
    text += "Content-Type: application/json\r\nContent-Length: " + std::to_string(x.body->size())
            + "\r\n";
  text += "\r\n" + x.body.value_or("");
  for (size_t sent = 0; sent < text.size();) {
    transport::error_code failed;
    sent += stream_->write_some(asio::buffer(text.data() + sent, text.size() - sent), failed);
    if (failed == asio::error::would_block || failed == asio::error::try_again) {
      if (auto ready = wait(POLLOUT, until); !ready)
        return ready;
    } else if (failed) {
      return lost(failed);
    }
  }
  return {};
}

result<bool> node_connection::receive(time_point until) {
  for (;;) {
    transport::error_code failed;
    const auto bytes = stream_->read_some(received_.prepare(part_bytes), failed);
    received_.commit(bytes);
    if (bytes > 0)
      return true;
    if (failed == asio::error::eof)
      return false;
    if (failed && failed != asio::error::would_block && failed != asio::error::try_again)
      return lost(failed);
    if (auto ready = wait(POLLIN, until); !ready)
      return std::move(ready).reason();
  }
}

result<unsigned> node_connection::read_status(time_point until) {
  while (!parser_.is_header_done()) {
    auto more = receive(until);
    if (!more)
      return std::move(more).reason();
    if (!*more)
      return lost(asio::error::eof);
    // Without room for the body nothing but the header is taken.
    boost::beast::error_code failed;
    parser_.get().body().data = nullptr;
    parser_.get().body().size = 0;
    received_.consume(parser_.put(received_.data(), failed));
    if (failed && failed != http::error::need_more && failed != http::error::need_buffer)
      return error{errc::malformed,
                   "it doesn't speak HTTP; is this a node's port, as in --members?"};
  }
  return parser_.get().result_int();
}

result<std::string> node_connection::read_some(time_point until) {
  std::string part(part_bytes, '\0');
  while (!parser_.is_done()) {
    parser_.get().body().data = part.data();
    parser_.get().body().size = part.size();
    parser_.get().body().more = true;
    boost::beast::error_code failed;
    const auto taken = received_.size() > 0 ? parser_.put(received_.data(), failed) : 0;
    received_.consume(taken);
    const auto bytes = part.size() - parser_.get().body().size;
    if (failed && failed != http::error::need_more && failed != http::error::need_buffer)
      return error{errc::malformed, "its answer is damaged: " + failed.message()};
    if (bytes > 0) {
      part.resize(bytes);
      return part;
    }
    if (taken > 0) // It may have been the head of a chunk.
      continue;
    auto more = receive(until);
    if (!more)
      return std::move(more).reason();
    if (!*more) {
      parser_.put_eof(failed);
      if (failed)
        return error{errc::unreachable, "it ended the connection within its answer"};
    }
  }
  return std::string{};
}

result<std::string> node_connection::read_all(time_point until) {
  std::string text;
  for (;;) {
    auto part = read_some(until);
    if (!part)
      return part;
    if (part->empty())
      return text;
    text += *part;
    if (text.size() > answer_bytes_max)
      return error{errc::malformed, "its answer is too long; is this a node's port?"};
  }
}

} // namespace caucus_tool
