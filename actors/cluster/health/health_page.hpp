#pragma once

#include "actors/reports/replica_table.hpp"
#include "base/result.hpp"

#include <set>

namespace caucus::cluster {

/// What a node reports about itself. It concerns all its replicas.
struct host_facts {
  uint64_t storage = 0; ///< The id of its data directory.
  bool has_replaced_disk = false;
  bool has_room_for_log = true;
  bool has_room_for_files = true; ///< For snapshots and the database.
  bool is_stopping = false;
  bool has_reserved_stop = false;
  bool has_expired_certificate = false;
  bool is_tls_optional = false;
  bool is_checking_database = false;
  std::set<node_id> connected{};

  friend bool operator==(const host_facts&, const host_facts&) = default;
};

/// A node's answer to a `health_query` (docs/internals/wire-format.md).
struct health_page {
  host_facts host{};
  replica_table::stuck_handlers stuck{};
  replica_table::changes replicas{};
  int64_t wall_ns = 0; ///< What the node's wall clock shows.
};

std::string encode_health_page(const health_page& page);
result<health_page> decode_health_page(std::string_view bytes);

} // namespace caucus::cluster
