#pragma once

#include "actors/reports/replica_facts.hpp"

#include <map>
#include <mutex>
#include <optional>

namespace caucus {

/// The facts of all replicas on this node, the catalog's too. Readers ask for what has changed
/// since their last look, so idle groups cost them nothing. Thread-safe.
class replica_table {
public:
  /// How far a reader has come. With another epoch it has to begin again.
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

  /// `epoch` tells this process from the node's earlier ones.
  void set_epoch(uint64_t epoch);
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
  /// Erased rows are kept for readers up to this number. One more begins a new epoch.
  static constexpr size_t erased_max = 4096;

  struct row {
    std::optional<replica_facts> facts;
    uint64_t version = 0;
  };
  using row_map = std::map<std::string, row>;

  void change(row_map::iterator which, std::optional<replica_facts> facts);

  mutable std::mutex mutex_;
  position now_{.epoch = 1};
  row_map rows_;
  std::map<uint64_t, row_map::const_iterator> by_version_;
  size_t erased_ = 0;
  stuck_handlers stuck_;
};

} // namespace caucus
