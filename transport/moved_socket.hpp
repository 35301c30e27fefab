#pragma once

#include "transport/stream.hpp"

#include <boost/asio/post.hpp>

#include <memory>
#include <unistd.h>
#include <utility>

namespace caucus::transport {

/// Carries a socket from one thread to another, because Asio's sockets belong to their
/// `io_context`.
class moved_socket {
public:
  /// Call this on the socket's old thread, with no operation pending.
  explicit moved_socket(tcp::socket from) {
    error_code failed;
    protocol_ = from.local_endpoint(failed).protocol();
    descriptor_ = from.release(failed);
  }
  moved_socket(moved_socket&& other) noexcept
    : protocol_{other.protocol_}, descriptor_{std::exchange(other.descriptor_, -1)} {}
  moved_socket& operator=(moved_socket&&) = delete;
  ~moved_socket() {
    if (descriptor_ >= 0)
      ::close(descriptor_);
  }

  tcp::socket arrive(asio::io_context& at) && {
    return {at, protocol_, std::exchange(descriptor_, -1)};
  }

private:
  tcp protocol_ = tcp::v4();
  int descriptor_ = -1;
};

/// `run` gets the connection on the thread of `to`.
template <class Run>
void move_to(asio::io_context& to, stream x, Run run) {
  asio::post(to,
             [&to, moved = moved_socket{std::move(x.socket)}, encrypted = std::move(x.encrypted),
              tunnel = std::move(x.tunnel), run = std::move(run)]() mutable {
               run(stream{std::move(moved).arrive(to), std::move(encrypted), std::move(tunnel)});
             });
}

} // namespace caucus::transport
