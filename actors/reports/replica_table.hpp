#pragma once

#include "actors/reports/replica_facts.hpp"

#include <map>
#include <mutex>
#include <optional>
#include <set>

namespace caucus {

/// The facts of all replicas on this node, the catalog's too. Readers ask for what has changed
/// since their last look, so idle groups cost them nothing. Thread-safe.
class replica_table {
public:
  /// How far a reader has come. If a read returns another epoch, the reader starts over: it must
  /// discard what it has, and gets all rows again. Each reader has its own epoch, which encodes the
  /// table's version when that reader started.
  struct position {
    uint64_t epoch = 0;
    uint64_t version = 0;

    friend bool operator==(const position&, const position&) = default;
  };
  struct changes {
    position reached{};
    bool has_more = false;
    /// A row without facts says that the replica is gone.
    std::vector<std::pair<std::string, std::optional<replica_facts>>> rows{};
  };
  /// By group, for how many milliseconds one handler has been running.
  using stuck_handlers = std::map<std::string, int64_t>;

  /// The maximum number of erased rows that are kept. A reader that misses an older one starts
  /// over.
  static constexpr size_t erased_max = 4096;

  /// `epoch` tells this process from the node's earlier ones, so it must be a random value.
  void set_first_epoch(uint64_t epoch);
  void set(const std::string& group, replica_facts facts);
  /// Marks the replica as stopped, unless it has done so itself.
  void set_fault(const std::string& group, replica_fault fault, uint64_t generation);
  /// The replica is only on disk from now on.
  void note_closed(const std::string& group);
  void erase(const std::string& group);
  void set_stuck(stuck_handlers now);

  [[nodiscard]] std::optional<replica_facts> find(const std::string& group) const;
  /// At least one row if there is any, and then about `bytes_max`.
  [[nodiscard]] changes read(position after, size_t bytes_max) const;
  [[nodiscard]] stuck_handlers stuck() const;

private:
  struct row {
    std::optional<replica_facts> facts;
    uint64_t version = 0;
  };
  using row_map = std::map<std::string, row>;

  void change(row_map::iterator which, std::optional<replica_facts> facts);
  [[nodiscard]] bool can_continue(position after) const;

  mutable std::mutex mutex_;
  uint64_t first_epoch_ = 1;
  uint64_t version_ = 0;
  row_map rows_;
  std::map<uint64_t, row_map::const_iterator> by_version_;
  std::set<uint64_t> erased_versions_;
  uint64_t dropped_version_ = 0; ///< The version of the newest erased row that is no longer kept.
  stuck_handlers stuck_;
};

} // namespace caucus
