#pragma once

#include "actors/data/data_model.hpp"
#include "actors/data/element_changes.hpp"
#include "actors/data/element_reader.hpp"

namespace caucus::key_spaces {

inline constexpr messaging::key_space dropped_collection{'g'};

} // namespace caucus::key_spaces

namespace caucus::data {

/// Writes a stored element again, in the newest versions that the limits allow.
std::string convert_element(const classes::value_thunks& type, std::string_view value,
                            const type_versions* limits);
/// Empty unless the element is too large.
std::string objection_to_element(const std::string& collection, size_t key_bytes,
                                 size_t value_bytes);

/// The elements of a shard's collections. No id is used twice, so nobody sees the records of a
/// dropped collection while they wait to be freed. Replicated and deterministic.
class element_store {
public:
  element_store(records::record_store& table, const data_model& model)
    : table_{table}, model_{model} {}

  /// Collects the changes of a state, and updates its headers. `owned` are the collections that it
  /// had before. Throws if the changes are too large.
  [[nodiscard]] element_changes prepare(void* state, std::vector<uint64_t> owned,
                                        const type_versions* limits) const;
  /// Returns a hash of the written records.
  uint64_t apply(element_changes changes);
  /// Adds an element to a collection that no actor has yet. The key is empty for a list.
  void stage(classes::collection_header& to, const std::string& key, std::string value);
  void drop(uint64_t collection);

  [[nodiscard]] bool has_garbage() const noexcept { return first_dropped_ != end_dropped_; }
  /// How many records one step should free.
  [[nodiscard]] uint64_t plan_freeing() const;
  void free_records(uint64_t count);
  [[nodiscard]] bool was_used() const noexcept { return last_id_ != 0; }

  /// Call this before the head of a snapshot is read.
  void reset() {
    last_id_ = first_dropped_ = end_dropped_ = 0;
    last_freed_key_.clear();
  }
  template <class F>
  friend auto inspect(F& f, element_store& x) {
    return f(x.last_id_, x.first_dropped_, x.end_dropped_, x.last_freed_key_);
  }

private:
  /// Visits each dropped collection's elements, and then its record in the queue.
  void scan_garbage(const std::function<bool(std::string_view, std::string_view)>& visit) const;

  records::record_store& table_;
  const data_model& model_;
  uint64_t last_id_ = 0;
  uint64_t first_dropped_ = 0; ///< A position in the queue of dropped collections.
  uint64_t end_dropped_ = 0;
  std::string last_freed_key_; ///< Scans must begin after it.
};

} // namespace caucus::data
