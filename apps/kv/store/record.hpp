#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace kv {

/// One version of a key (etcd's `KeyValue`). Records are immutable, because the key space, the
/// history and answers share them.
struct record {
  std::string key;
  std::string value{};
  int64_t created = 0;  ///< The revision at which the key was last created.
  int64_t modified = 0; ///< The revision of the put that made this record.
  int64_t version = 0;  ///< The number of puts since the key was created.
  int64_t lease = 0;    ///< The id of the attached lease, or 0.

  friend bool operator==(const record&, const record&) = default;
};

/// The approximate memory that a record takes in addition to its key and value.
inline constexpr uint64_t record_overhead_bytes = 200;

inline uint64_t bytes_of(const record& entry) {
  return entry.key.size() + entry.value.size() + record_overhead_bytes;
}

/// A pointer to a record, or null. It is a type of its own so that it can have an `inspect`.
struct record_ptr : std::shared_ptr<const record> {
  using std::shared_ptr<const record>::shared_ptr;
};

inline uint64_t bytes_of(const std::vector<record_ptr>& records) {
  uint64_t bytes = 0;
  for (const auto& entry : records)
    bytes += bytes_of(*entry);
  return bytes;
}

inline record_ptr make_record(record entry) { return std::make_shared<record>(std::move(entry)); }

} // namespace kv
