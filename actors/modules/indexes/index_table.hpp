#pragma once

#include "actors/data/data_model.hpp"
#include "actors/data/element_reader.hpp"
#include "actors/modules/indexes/commands.hpp"

namespace caucus::key_spaces {

inline constexpr messaging::key_space index_entry{'r'}; ///< `records::is_derived`

} // namespace caucus::key_spaces

namespace caucus::data {

struct stored_index {
  std::string prefix{}; ///< Of its records. An index that is removed and added again gets another.
  std::optional<std::string> last_filled{}; ///< An actor's name. Nothing once it is complete.
  /// This replica has run a program that lacks the index, or gives other keys.
  bool is_outdated = false;
};

template <class F>
auto inspect(F& f, stored_index& x) {
  return f(x.prefix, x.last_filled, x.is_outdated);
}

/// The indexes of a shard. They never influence a command, because a replica whose program lacks
/// one must come to the same states (ADR 0068).
class index_table {
public:
  /// The keys of one actor's records, in order.
  using entry_list = std::vector<std::string>;

  index_table(records::record_store& table, const data_model& model, element_reader& reader)
    : table_{table}, model_{model}, reader_{reader} {}

  [[nodiscard]] const auto& all() const noexcept { return indexes_; }
  [[nodiscard]] bool was_used() const noexcept { return last_number_ != 0; }
  /// Begins and ends indexes. `ids` are those of the version that the group now runs.
  void switch_to(const std::set<uint32_t>& ids, bool has_actors);
  /// After a snapshot was loaded, which a program without some of these indexes may have written.
  void mark_missing(const std::set<uint32_t>& ids);

  /// Those that the table should have for this state. `only` is the id of one index, or 0 for all.
  [[nodiscard]] entry_list entries_of(std::string_view actor, const void* state,
                                      uint32_t only = 0) const;
  void update(std::string_view actor, const entry_list& before, const entry_list& after);
  /// An index that lacks one of these entries is outdated.
  void verify(const entry_list& entries);

  /// Among those that this program declares.
  [[nodiscard]] uint64_t count_outdated() const;
  /// The id of an index that has to be filled, or 0.
  [[nodiscard]] uint32_t find_unfilled() const;
  /// The last name that this index covers. Nothing if it isn't being filled.
  [[nodiscard]] std::optional<std::string> last_filled(uint32_t id) const;
  /// Has an index cover the names up to `last_actor`, or all if that is empty. The caller adds
  /// their entries.
  void extend(uint32_t id, const std::string& last_actor);

  [[nodiscard]] reply<std::vector<index_entry>> search(const index_query& query) const;
  [[nodiscard]] reply<bool> contains(uint32_t id, const index_entry& entry) const;

  /// Call this before the head of a snapshot is read.
  void reset() {
    indexes_.clear();
    last_number_ = 0;
    updates_to_verify_ = verified_updates;
  }
  template <class F>
  friend auto inspect(F& f, index_table& x) {
    return f(x.indexes_, x.last_number_);
  }

private:
  /// A changed function shows soon after the program's start, so later updates skip that read.
  static constexpr uint64_t verified_updates = 1000;

  /// Null if this program lacks it.
  [[nodiscard]] const data_model::index* declaration_of(uint32_t id) const;
  void mark_undeclared();
  /// The prefix of the entries, if the index can answer.
  [[nodiscard]] reply<std::string> open(uint32_t id) const;

  records::record_store& table_;
  const data_model& model_;
  element_reader& reader_;
  std::map<uint32_t, stored_index> indexes_; ///< By id.
  uint64_t last_number_ = 0;                 ///< Of a prefix.
  uint64_t updates_to_verify_ = verified_updates;
};

} // namespace caucus::data
