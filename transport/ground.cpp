#include "transport/ground.hpp"

#include <cerrno>
#include <cstring>
#include <sys/socket.h>
#include <sys/uio.h>

namespace caucus::transport {

ssize_t ground::receive(std::span<std::byte> into) const {
  if (below_) {
    const auto [is, bytes] = below_->read(into);
    if (is == layer::status::done || is == layer::status::ended)
      return static_cast<ssize_t>(bytes);
    errno = is == layer::status::failed ? EPROTO : EAGAIN;
    return -1;
  }
  for (;;)
    if (const auto n = ::recv(descriptor_, into.data(), into.size(), MSG_DONTWAIT);
        n >= 0 || errno != EINTR)
      return n;
}

ssize_t ground::send(std::span<const std::byte> from) const {
  if (below_) {
    const iovec part{const_cast<std::byte*>(from.data()), from.size()}; // It isn't written to.
    return below_->send({&part, 1});
  }
  for (;;) {
    const auto n = ::send(descriptor_, from.data(), from.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (n < 0 && errno == ENOBUFS)
      errno = EAGAIN;
    if (n >= 0 || errno != EINTR)
      return n;
  }
}

error ground::failure(int failed_errno) const {
  if (below_ && failed_errno == EPROTO)
    return below_->failure();
  return {errc::unreachable, std::strerror(failed_errno)};
}

} // namespace caucus::transport
