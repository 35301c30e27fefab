#include "apps/caucus/nodes/node_connection.hpp"

#include "apps/caucus/nodes/resolve_host.hpp"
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

constexpr size_t response_bytes_max = size_t{64} << 20;
constexpr size_t part_bytes = size_t{64} << 10;
constexpr uint32_t header_bytes_max = 64 << 10;

std::chrono::milliseconds time_left(node_connection::time_point deadline) {
  const auto left =
    std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
  return std::clamp(left, std::chrono::milliseconds{0}, std::chrono::milliseconds{3'600'000});
}

/// Without keepalive probes, a machine that has lost power can't be told from a node that is busy
/// with a large snapshot.
void enable_keepalive(int socket) {
  for (const auto& [level, name, value] : {std::array{SOL_SOCKET, SO_KEEPALIVE, 1},
                                           {IPPROTO_TCP, TCP_KEEPIDLE, 10},
                                           {IPPROTO_TCP, TCP_KEEPINTVL, 5},
                                           {IPPROTO_TCP, TCP_KEEPCNT, 3}})
    static_cast<void>(::setsockopt(socket, level, name, &value, sizeof value));
}

} // namespace

result<std::unique_ptr<node_connection>>
node_connection::open(const endpoint& address, const caucus::tls::identity_ptr& identity,
                      time_point deadline) {
  std::unique_ptr<node_connection> connection{new node_connection{address}};
  connection->parser_.eager(true);
  connection->parser_.header_limit(header_bytes_max);
  // Boost 1.74 treats the limit `boost::none` as smaller than any length, so use the maximum.
  connection->parser_.body_limit(std::numeric_limits<uint64_t>::max());
  if (auto done = connection->connect(deadline); !done)
    return std::move(done).reason();
  if (identity)
    if (auto done = connection->tls_handshake(identity, deadline); !done)
      return std::move(done).reason();
  return connection;
}

result<void> node_connection::connect(time_point deadline) {
  auto addresses = resolve_host(address_, deadline);
  if (!addresses)
    return std::move(addresses).reason();
  std::optional<result<transport::dial::reached>> outcome;
  const auto dialer = std::make_shared<transport::dial>(io_, *std::move(addresses));
  dialer->start(time_left(deadline) + std::chrono::milliseconds{1},
                [&](result<transport::dial::reached> dialed) { outcome = std::move(dialed); });
  while (!outcome && io_.run_one_until(deadline) != 0) {
  }
  dialer->cancel();
  if (!outcome)
    return error{errc::timeout, "it can't be reached in time"};
  // The error may be "127.0.0.1:7101: Connection refused". Callers prepend the address themselves,
  // so remove it.
  if (!*outcome)
    return error{errc::unreachable,
                 outcome->reason().what.starts_with(to_string(address_) + ": ")
                   ? outcome->reason().what.substr(to_string(address_).size() + 2)
                   : outcome->reason().what};
  stream_.emplace(std::move(*(*outcome)->socket));
  transport::error_code ignored;
  // With `native_non_blocking`, Asio would still block.
  stream_->socket.non_blocking(true, ignored);
  stream_->socket.set_option(asio::ip::tcp::no_delay{true}, ignored);
  enable_keepalive(stream_->socket.native_handle());
  return {};
}

result<void> node_connection::tls_handshake(const caucus::tls::identity_ptr& identity,
                                            time_point deadline) {
  stream_->encrypted = std::make_shared<session>(identity, stream_->socket.native_handle(),
                                                 caucus::tls::expected_node{address_.host, {}});
  for (;;) {
    const auto status = stream_->encrypted->shake_hands();
    if (status == session::status::done)
      return {};
    if (status != session::status::wants_read && status != session::status::wants_write)
      return error{errc::unreachable, stream_->encrypted->failure().what};
    if (auto ready = wait(status == session::status::wants_read ? POLLIN : POLLOUT, deadline);
        !ready)
      return ready;
  }
}

result<void> node_connection::wait(short events, time_point deadline) {
  pollfd socket{stream_->socket.native_handle(), events, 0};
  for (;;) {
    const auto left = time_left(deadline);
    const int ready = ::poll(&socket, 1, static_cast<int>(left.count()));
    if (ready > 0)
      return {};
    if (ready == 0)
      return error{errc::timeout, "it doesn't answer in time"};
    if (errno != EINTR)
      return error{errc::io_failed, std::strerror(errno)};
  }
}

error node_connection::connection_error(const transport::error_code& cause) const {
  if (stream_->encrypted && !stream_->encrypted->failure().what.empty())
    return {errc::unreachable, stream_->encrypted->failure().what};
  return {errc::unreachable,
          cause == asio::error::eof ? "it ended the connection" : cause.message()};
}

result<void> node_connection::send(const node_request& request, time_point deadline) {
  std::string text =
    (request.body ? "POST " : "GET ") + request.path + " HTTP/1.1\r\nHost: " + to_string(address_)
    + "\r\nConnection: close\r\nAccept: " + request.accept + "\r\nUser-Agent: caucus\r\n";
  if (!token_.empty())
    text += "Authorization: Bearer " + token_ + "\r\n";
  for (const auto& [name, value] : request.headers)
    text.append(name).append(": ").append(value).append("\r\n");
  if (request.body)
    text += "Content-Type: application/json\r\nContent-Length: "
            + std::to_string(request.body->size()) + "\r\n";
  text += "\r\n" + request.body.value_or("");
  for (size_t sent = 0; sent < text.size();) {
    transport::error_code io_error;
    sent += stream_->write_some(asio::buffer(text.data() + sent, text.size() - sent), io_error);
    if (io_error == asio::error::would_block || io_error == asio::error::try_again) {
      if (auto ready = wait(POLLOUT, deadline); !ready)
        return ready;
    } else if (io_error) {
      return connection_error(io_error);
    }
  }
  return {};
}

result<bool> node_connection::receive(time_point deadline) {
  for (;;) {
    transport::error_code io_error;
    const auto bytes = stream_->read_some(received_.prepare(part_bytes), io_error);
    received_.commit(bytes);
    if (bytes > 0)
      return true;
    if (io_error == asio::error::eof)
      return false;
    if (io_error && io_error != asio::error::would_block && io_error != asio::error::try_again)
      return connection_error(io_error);
    if (auto ready = wait(POLLIN, deadline); !ready)
      return std::move(ready).reason();
  }
}

result<unsigned> node_connection::read_status(time_point deadline) {
  while (!parser_.is_header_done()) {
    auto more = receive(deadline);
    if (!more)
      return std::move(more).reason();
    if (!*more)
      return connection_error(asio::error::eof);
    // With no buffer for the body, the parser consumes only the header.
    boost::beast::error_code io_error;
    parser_.get().body().data = nullptr;
    parser_.get().body().size = 0;
    received_.consume(parser_.put(received_.data(), io_error));
    if (io_error && io_error != http::error::need_more && io_error != http::error::need_buffer)
      return error{errc::malformed,
                   "it doesn't speak HTTP; is this a node's port, as in --members?"};
  }
  return parser_.get().result_int();
}

result<std::string> node_connection::read_some(time_point deadline) {
  std::string part(part_bytes, '\0');
  while (!parser_.is_done()) {
    parser_.get().body().data = part.data();
    parser_.get().body().size = part.size();
    parser_.get().body().more = true;
    boost::beast::error_code io_error;
    const auto consumed = received_.size() > 0 ? parser_.put(received_.data(), io_error) : 0;
    received_.consume(consumed);
    const auto bytes = part.size() - parser_.get().body().size;
    if (io_error && io_error != http::error::need_more && io_error != http::error::need_buffer)
      return error{errc::malformed, "its answer is damaged: " + io_error.message()};
    if (bytes > 0) {
      part.resize(bytes);
      return part;
    }
    if (consumed > 0) // The parser may have consumed only a chunk header.
      continue;
    auto more = receive(deadline);
    if (!more)
      return std::move(more).reason();
    if (!*more) {
      parser_.put_eof(io_error);
      if (io_error)
        return error{errc::unreachable, "it ended the connection within its answer"};
    }
  }
  return std::string{};
}

result<std::string> node_connection::read_all(time_point deadline) {
  std::string text;
  for (;;) {
    auto part = read_some(deadline);
    if (!part)
      return part;
    if (part->empty())
      return text;
    text += *part;
    if (text.size() > response_bytes_max)
      return error{errc::malformed, "its answer is too long; is this a node's port?"};
  }
}

} // namespace caucus_tool
