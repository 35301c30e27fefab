#include "apps/kv/store/range_query.hpp"

#include <algorithm>

namespace kv {

namespace {

bool is_within(int64_t value, int64_t min, int64_t max) {
  return (min == 0 || value >= min) && (max == 0 || value <= max);
}

/// Sorts by `member`. Records with equal values stay in ascending key order, even in a descending
/// sort.
template <class Member>
void sort_by(std::vector<record_ptr>& records, sort_order order, Member member) {
  std::stable_sort(records.begin(), records.end(), [=](const auto& a, const auto& b) {
    return order == sort_order::descend ? (*b).*member < (*a).*member : (*a).*member < (*b).*member;
  });
}

void sort(std::vector<record_ptr>& records, sort_order order, sort_target target) {
  switch (target) {
    case sort_target::key:
      if (order == sort_order::descend)
        std::reverse(records.begin(), records.end());
      return;
    case sort_target::version: return sort_by(records, order, &record::version);
    case sort_target::created: return sort_by(records, order, &record::created);
    case sort_target::modified: return sort_by(records, order, &record::modified);
    case sort_target::value: return sort_by(records, order, &record::value);
  }
}

record_ptr without_value(const record& entry) {
  return make_record({entry.key, {}, entry.created, entry.modified, entry.version, entry.lease});
}

} // namespace

bool has_bounds(const range_query& query) {
  return query.modified_min != 0 || query.modified_max != 0 || query.created_min != 0
         || query.created_max != 0;
}

size_t records_needed(const range_query& query) {
  if (query.count_only)
    return 0;
  const bool is_by_key = query.order == sort_order::none
                         || (query.order == sort_order::ascend && query.target == sort_target::key);
  return query.limit > 0 && is_by_key && !has_bounds(query) ? static_cast<size_t>(query.limit) + 1
                                                            : SIZE_MAX;
}

range_answer select(const range_query& query, std::vector<record_ptr> records) {
  range_answer answer;
  answer.count = static_cast<int64_t>(records.size());
  if (query.count_only)
    return answer;
  std::erase_if(records, [&](const auto& entry) {
    return !is_within(entry->modified, query.modified_min, query.modified_max)
           || !is_within(entry->created, query.created_min, query.created_max);
  });
  const auto limit = query.limit > 0 ? static_cast<uint64_t>(query.limit) : records.size();
  if (limit < records.size()) {
    answer.has_more = true;
    // Without a sort order, etcd reads `limit + 1` records in key order and sorts only those.
    if (query.order == sort_order::none && !has_bounds(query))
      records.resize(limit + 1);
  }
  sort(records, query.order, query.target);
  records.resize(std::min(limit, records.size()));
  if (query.keys_only)
    for (auto& entry : records)
      entry = without_value(*entry);
  answer.records = std::move(records);
  return answer;
}

} // namespace kv
