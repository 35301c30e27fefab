#pragma once

#include "apps/kv/store/record.hpp"
#include "apps/kv/store/store_error.hpp"

#include <vector>

namespace kv {

enum class sort_order : uint8_t { none, ascend, descend };
enum class sort_target : uint8_t { key, version, created, modified, value };

/// A read of one key or a range of keys (etcd's `RangeRequest`).
struct range_query {
  std::string key;
  std::string range_end{};
  int64_t limit = 0;    ///< 0 or less means no limit.
  int64_t revision = 0; ///< 0 or less means the newest revision.
  sort_order order = sort_order::none;
  sort_target target = sort_target::key;
  bool keys_only = false;
  bool count_only = false;
  // Inclusive bounds on the records' revisions. 0 means no bound.
  int64_t modified_min = 0;
  int64_t modified_max = 0;
  int64_t created_min = 0;
  int64_t created_max = 0;
};

struct range_answer {
  store_error error = store_error::none;
  int64_t revision = 0; ///< The store's current revision, also for a read of an older one.
  std::vector<record_ptr> records{};
  int64_t count = 0;     ///< The number of keys in the range, ignoring bounds and limit.
  bool has_more = false; ///< Whether the limit has cut off records.
};

/// Whether the query filters by the revision at which keys were created or modified.
bool has_bounds(const range_query& query);
/// How many records from the start of the range `select` needs to compute everything but the count.
/// `SIZE_MAX` means all of them.
size_t records_needed(const range_query& query);

/// Applies the query's bounds, order and limit to the records of its range, which must be sorted by
/// key.
range_answer select(const range_query& query, std::vector<record_ptr> records);

} // namespace kv
