#pragma once

#include <map>
#include <sys/types.h>

namespace kv::rpc {

/// Tracks the sockets that were handed to gRPC. gRPC closes them without notice, and the descriptor
/// may then be reused for another file, so each is stored with its inode. Not thread-safe.
class socket_registry {
public:
  void add(int descriptor);
  /// Shuts down the connections that are still open. Bytes that were already written are still
  /// sent.
  void shut_down_all() const;

private:
  std::map<int, ino_t> inodes_; ///< Indexed by descriptor.
};

} // namespace kv::rpc
