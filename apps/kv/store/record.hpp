#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace kv {

/// A key since it was put last. Never changed: the keys, their history and answers share it.
struct record {
  std::string key;
  std::string value{};
  int64_t created = 0;  ///< The revision since which the key has existed without a break.
  int64_t modified = 0; ///< The revision of this put.
  int64_t version = 0;  ///< Puts since the key was created.
  int64_t lease = 0;    ///< The key ends with it; 0: with none.

  friend bool operator==(const record&, const record&) = default;
};

/// About what the containers take for a record beside its texts.
inline constexpr uint64_t record_overhead_bytes = 200;

inline uint64_t bytes_of(const record& x) {
  return x.key.size() + x.value.size() + record_overhead_bytes;
}

/// May be none.
struct record_ptr : std::shared_ptr<const record> {
  using std::shared_ptr<const record>::shared_ptr;
};

inline uint64_t bytes_of(const std::vector<record_ptr>& all) {
  uint64_t bytes = 0;
  for (const auto& x : all)
    bytes += bytes_of(*x);
  return bytes;
}

inline record_ptr make_record(record x) { return std::make_shared<record>(std::move(x)); }

} // namespace kv
