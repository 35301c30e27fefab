#pragma once

#include <map>
#include <sys/types.h>

namespace kv::rpc {

/// The sockets that gRPC was given. It closes them without telling, and a descriptor may then be
/// another file's, so each is remembered with its inode. Not thread-safe.
class lent_sockets {
public:
  void add(int descriptor);
  /// Ends the connections that are still open, after the bytes that were written to them.
  void hang_up() const;

private:
  std::map<int, ino_t> inodes_; ///< By descriptor.
};

} // namespace kv::rpc
