#pragma once

// Reads an etcd snapshot: a bbolt database, followed by its SHA-256. An error's text is a clause
// about the file, such as "it is truncated: ...".

#include "apps/kv/access/access_rules.hpp"
#include "apps/kv/store/store.hpp"
#include "persistence/disk/file.hpp"

namespace kv {

/// The data of a snapshot. The lease clock is at zero, and each lease has its whole TTL.
struct snapshot_content {
  store content;
  access_rules access;
};

/// Whether the file begins like a snapshot of etcd. It may still be damaged.
bool is_etcd_snapshot(caucus::persistence::file& from);

/// The SHA-256 of a file, without the hash that a snapshot has at its end.
caucus::result<std::string> digest_of_snapshot(caucus::persistence::file& from);

/// Checks that the snapshot is complete and ends with `digest`.
caucus::result<void> check_snapshot_hash(caucus::persistence::file& from, std::string_view digest);

/// Reads the database and ignores its hash. If `bump_revision` isn't 0, it is added to the
/// revision, and all earlier revisions are compacted.
caucus::result<snapshot_content> read_snapshot(caucus::persistence::file& from,
                                               int64_t bump_revision = 0);

} // namespace kv
