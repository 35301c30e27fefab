#include "actors/serve/service_notice.hpp"

#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <iostream>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

namespace caucus::lifecycle {

namespace {

/// 0, or why not.
int send_datagram(std::string_view path, std::string_view text) {
  sockaddr_un to{.sun_family = AF_UNIX};
  if (path.size() >= sizeof to.sun_path)
    return ENAMETOOLONG;
  path.copy(to.sun_path, path.size());
  if (path.starts_with('@')) // In the abstract namespace.
    to.sun_path[0] = '\0';
  const int socket = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (socket < 0)
    return errno;
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path.size());
  const auto* address = reinterpret_cast<const sockaddr*>(&to);
  const int failed =
    ::sendto(socket, text.data(), text.size(), MSG_NOSIGNAL, address, size) < 0 ? errno : 0;
  ::close(socket);
  return failed;
}

} // namespace

void notify_systemd(std::string_view state) {
  const char* path = std::getenv("NOTIFY_SOCKET");
  if (path == nullptr || *path == '\0')
    return;
  if (const int failed = send_datagram(path, state); failed != 0)
    std::cerr << "can't tell systemd " << state << " at " << path << ": " << std::strerror(failed)
              << std::endl;
}

} // namespace caucus::lifecycle
