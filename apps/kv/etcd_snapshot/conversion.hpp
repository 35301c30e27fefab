#pragma once

#include "apps/kv/store/store.hpp"
#include "persistence/disk/file.hpp"

namespace kv {

/// An open etcd snapshot that is to become a backup.
struct conversion_source {
  caucus::persistence::file& file;
  std::string_view digest; ///< See `digest_of_snapshot`.
  int64_t bump_revision = 0;
};

/// Writes the snapshot's data as a backup of the store, durably. The same source always gives the
/// same bytes, so that nodes which convert it separately form one cluster. A failure leaves no
/// file.
///
/// The work is done by a child process, so that all of its memory is back before the node loads the
/// store. Call this before any thread is started.
caucus::result<void> convert_to_backup(const conversion_source& source,
                                       caucus::persistence::directory& into, std::string_view name);

/// What these keys and leases will count towards the quota.
uint64_t imported_bytes(const store& content);

} // namespace kv
