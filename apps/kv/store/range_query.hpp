#pragma once

#include "apps/kv/store/fault.hpp"
#include "apps/kv/store/record.hpp"

#include <vector>

namespace kv {

enum class sort_order : uint8_t { none, ascend, descend };
enum class sort_target : uint8_t { key, version, created, modified, value };

/// A read as etcd's API has it.
struct range_query {
  std::string key;
  std::string range_end{};
  int64_t limit = 0;    ///< 0 or less: none.
  int64_t revision = 0; ///< 0 or less: the newest.
  sort_order order = sort_order::none;
  sort_target target = sort_target::key;
  bool keys_only = false;
  bool count_only = false;
  int64_t modified_min = 0; ///< These bounds are included; 0 is none.
  int64_t modified_max = 0;
  int64_t created_min = 0;
  int64_t created_max = 0;
};

struct range_answer {
  fault refused = fault::none;
  int64_t revision = 0; ///< The store's, now: each answer has it.
  std::vector<record_ptr> records{};
  int64_t count = 0;     ///< Keys in the range, whatever the bounds and the limit.
  bool has_more = false; ///< The limit cut some off.
};

/// Whether it wants only keys that were created or modified at certain revisions.
bool has_bounds(const range_query& x);
/// How many of the range's first records `select` needs for all but the count; `SIZE_MAX`: all.
size_t records_needed(const range_query& query);

/// Applies the query's bounds, order and limit to the records of its range, which come by their
/// keys.
range_answer select(const range_query& query, std::vector<record_ptr> records);

} // namespace kv
