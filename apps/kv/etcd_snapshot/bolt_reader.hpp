#pragma once

#include "apps/kv/etcd_snapshot/bolt_format.hpp"
#include "persistence/disk/file.hpp"

#include <functional>
#include <map>
#include <stdexcept>

namespace kv::bolt {

/// Says why a file can't be used, in a clause such as "it is truncated: ...".
struct unusable_file : std::runtime_error {
  using std::runtime_error::runtime_error;
};

[[noreturn]] void throw_damaged(const std::string& cause);

/// Returns fewer bytes only at the end of the file. Throws `unusable_file` if reading fails.
std::string read_bytes(caucus::persistence::file& from, uint64_t offset, size_t count);

/// Whether one of the two meta pages begins as bbolt's do. Throws like `read_bytes`.
bool has_magic(caucus::persistence::file& from);

/// Reads the buckets of a bbolt file without trusting any of its bytes. It holds one path through a
/// tree in memory, and reads each page at most once, so time and memory are bounded by the size of
/// the file. All functions throw `unusable_file`. Nested buckets aren't supported.
class reader {
public:
  using visitor = std::function<void(std::string_view key, std::string_view value)>;

  /// The file must outlive the reader.
  reader(caucus::persistence::file& from, uint64_t file_bytes);

  /// Visits the entries of a bucket in the order of their keys. Call it once for each bucket.
  void for_each(std::string_view bucket, const visitor& visit);

private:
  /// The state of a walk through one tree.
  struct traversal {
    const visitor& visit;
    uint32_t element_flags; ///< What each element of a leaf must have.
    std::string last_key{};
  };

  void visit_page(uint64_t id, int depth, traversal& walk);
  void visit_branch(std::string_view node, int depth, traversal& walk);
  static void visit_leaf(std::string_view node, const std::string& place, traversal& walk);
  std::string read_node(uint64_t id);

  caucus::persistence::file& file_;
  meta meta_;
  std::vector<bool> is_page_used_;
  std::map<std::string, std::string, std::less<>> buckets_;
};

} // namespace kv::bolt
