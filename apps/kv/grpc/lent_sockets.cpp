#include "apps/kv/grpc/lent_sockets.hpp"

#include <fcntl.h>
#include <optional>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

namespace kv::rpc {

namespace {

std::optional<ino_t> inode_of_socket(int descriptor) {
  struct stat file {};
  if (::fstat(descriptor, &file) != 0 || !S_ISSOCK(file.st_mode))
    return std::nullopt;
  return file.st_ino;
}

} // namespace

void lent_sockets::add(int descriptor) {
  if (const auto inode = inode_of_socket(descriptor))
    inodes_.insert_or_assign(descriptor, *inode);
}

void lent_sockets::hang_up() const {
  for (const auto& [descriptor, inode] : inodes_) {
    // The copy stays the same file between the check and the shutdown.
    const int copy = ::fcntl(descriptor, F_DUPFD_CLOEXEC, 0);
    if (copy < 0)
      continue;
    if (inode_of_socket(copy) == inode)
      ::shutdown(copy, SHUT_WR);
    ::close(copy);
  }
}

} // namespace kv::rpc
