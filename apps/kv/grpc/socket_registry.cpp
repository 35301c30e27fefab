#include "apps/kv/grpc/socket_registry.hpp"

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

void socket_registry::add(int descriptor) {
  if (const auto inode = inode_of_socket(descriptor))
    inodes_.insert_or_assign(descriptor, *inode);
}

void socket_registry::shut_down_all() const {
  for (const auto& [descriptor, inode] : inodes_) {
    // gRPC may close the descriptor at any time. A duplicate keeps referring to the same file
    // between the check and the shutdown.
    const int copy = ::fcntl(descriptor, F_DUPFD_CLOEXEC, 0);
    if (copy < 0)
      continue;
    if (inode_of_socket(copy) == inode)
      ::shutdown(copy, SHUT_WR);
    ::close(copy);
  }
}

} // namespace kv::rpc
