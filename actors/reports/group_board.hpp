#pragma once

#include "raft/ready.hpp"

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace caucus {

/// The current figures of one replica. Only the replica writes them, except for `survey`. A reader
/// gets values of about the same moment.
struct group_gauge {
  /// What `/metrics` remembers of the group.
  struct survey_note {
    uint64_t heat = 0;
    uint64_t executed = 0;
  };

  std::atomic<raft::role> role{raft::role::follower};
  std::atomic<bool> has_failed{false};
  std::atomic<bool> is_newcomer{true};   ///< It has no vote yet, or hasn't started.
  std::atomic<bool> lacks_state{false};  ///< It waits for a snapshot to replace its state.
  std::atomic<bool> has_replayed{false}; ///< It has executed what its log had when it was opened.
  std::atomic<bool> is_counted_as_led{false};
  std::atomic<uint64_t> generation{0};
  std::atomic<uint64_t> term{0};
  std::atomic<uint64_t> leader{0};         ///< 0: none is known.
  std::atomic<uint64_t> leader_changes{0}; ///< Since the node started.
  std::atomic<uint64_t> committed{0};      ///< Up to this index; given to the machine.
  std::atomic<uint64_t> applied{0};        ///< The machine has come this far, or a little further.
  std::atomic<uint64_t> last{0};           ///< Index of the newest entry here.
  std::atomic<uint64_t> last_term{0};      ///< The term of the newest entry.
  std::atomic<uint64_t> executed{0};       ///< Entries given to the machine since the node started.
  std::atomic<uint64_t> lag{0};            ///< Leader: entries that the member `last_one` lacks.
  std::atomic<uint64_t> last_one{0};       ///< The member that lags most.
  mutable survey_note survey;              ///< Guarded by the mutex of `group_scanner`.

  void tell_last(raft::entry_id x) {
    last.store(x.index.value(), std::memory_order_release);
    last_term.store(x.term.value(), std::memory_order_relaxed);
  }
  void tell_executed(index_t upto, uint64_t entries) {
    committed.store(upto.value(), std::memory_order_release);
    executed.store(executed.load(std::memory_order_relaxed) + entries, std::memory_order_release);
  }
  void tell_members(membership::configuration_ptr in_force) {
    const std::lock_guard guard{mutex_};
    members_ = std::move(in_force);
  }
  /// In force here; null before the replica runs.
  [[nodiscard]] membership::configuration_ptr members() const {
    const std::lock_guard guard{mutex_};
    return members_;
  }

private:
  mutable std::mutex mutex_;
  membership::configuration_ptr members_;
};

/// The gauges of all replicas on this node. Reading them sends no message to any replica.
/// Thread-safe.
class group_board {
public:
  using gauge_ptr = std::shared_ptr<group_gauge>;

  /// A replica that is opened again gets a new gauge.
  gauge_ptr add(const std::string& group) {
    auto gauge = std::make_shared<group_gauge>();
    const std::lock_guard guard{mutex_};
    groups_.insert_or_assign(group, gauge);
    return gauge;
  }
  void remove(const std::string& group, const gauge_ptr& gauge) {
    count_led(*gauge, false);
    const std::lock_guard guard{mutex_};
    if (const auto found = groups_.find(group); found != groups_.end() && found->second == gauge)
      groups_.erase(found);
  }

  void count_led(group_gauge& of, bool is_led) {
    if (of.is_counted_as_led.exchange(is_led) != is_led)
      led_.fetch_add(is_led ? 1 : -1, std::memory_order_relaxed);
  }
  void count_executed(uint64_t entries) { executed_.fetch_add(entries, std::memory_order_relaxed); }

  /// Groups that this node leads.
  [[nodiscard]] uint64_t led() const { return static_cast<uint64_t>(led_.load()); }
  /// Entries that were given to machines since the node started.
  [[nodiscard]] uint64_t executed() const { return executed_; }
  [[nodiscard]] size_t size() const {
    const std::lock_guard guard{mutex_};
    return groups_.size();
  }
  /// Null if this node has no replica of the group.
  [[nodiscard]] std::shared_ptr<const group_gauge> find(const std::string& group) const {
    const std::lock_guard guard{mutex_};
    const auto found = groups_.find(group);
    return found == groups_.end() ? nullptr : found->second;
  }
  /// The members that are in force at this node's replica of the group. Null if none runs.
  [[nodiscard]] membership::configuration_ptr members_of(const std::string& group) const {
    const auto gauge = find(group);
    return gauge ? gauge->members() : nullptr;
  }
  /// Calls `look(name, gauge)` for the groups after this name, in order, until it returns false.
  /// `look` mustn't block, because no replica can begin or end meanwhile.
  template <class F>
  void each_after(const std::string& group, F&& look) const {
    const std::lock_guard guard{mutex_};
    for (auto at = groups_.upper_bound(group); at != groups_.end(); ++at)
      if (!look(at->first, static_cast<const group_gauge&>(*at->second)))
        return;
  }

private:
  mutable std::mutex mutex_;
  std::map<std::string, gauge_ptr, std::less<>> groups_;
  std::atomic<int64_t> led_{0};
  std::atomic<uint64_t> executed_{0};
};

} // namespace caucus
