#pragma once

#include "apps/kv/access/access_rules.hpp"
#include "apps/kv/etcd_snapshot/bolt_writer.hpp"
#include "apps/kv/etcd_snapshot/sha256.hpp"
#include "apps/kv/store/store.hpp"

namespace kv {

/// Produces an etcd snapshot of a store piece by piece. It shares the store's records, so the store
/// may change or end meanwhile. Beyond the records, it needs about 32 bytes for each key and
/// change.
class snapshot_stream {
public:
  snapshot_stream(const store& content, const access_rules& access,
                  uint32_t page_bytes = bolt::usual_page_bytes);

  /// The bytes of the database that are still to come. They don't include the hash.
  [[nodiscard]] uint64_t remaining_bytes() const noexcept { return remaining_bytes_; }
  /// Returns the next bytes of the database, then its SHA-256 as a piece of its own, and then empty
  /// strings.
  std::string next(size_t bytes_max);

private:
  bolt::writer database_;
  uint64_t remaining_bytes_;
  std::string pages_;
  size_t pages_offset_ = 0; ///< The bytes of `pages_` before this have been returned.
  sha256 hash_;
  bool has_ended_ = false;
};

} // namespace kv
