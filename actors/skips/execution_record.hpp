#pragma once

#include "actors/skips/execution_file.hpp"
#include "actors/skips/skip_rule.hpp"

#include <memory>

namespace caucus::skips {

/// The calls that a replica has been asked to skip. The value is `promise` or `decide`.
using skip_map = std::map<handler_call, skip_step>;

/// What this node's replica of one group has executed, and what it must not. It outlasts the
/// replica. Thread-safe, but only one machine at a time may report to it.
class execution_record {
public:
  /// Unless the file has the group, nothing is known up to `last_index` or before `now_ns`.
  execution_record(std::shared_ptr<execution_file> file, uint64_t group, uint64_t last_index,
                   int64_t now_ns);
  ~execution_record();
  execution_record(const execution_record&) = delete;
  execution_record& operator=(const execution_record&) = delete;

  [[nodiscard]] bool has_skips() const noexcept { return has_skips_; }
  [[nodiscard]] skip_map skips_of(uint64_t index, int64_t time_ns) const;
  [[nodiscard]] uint64_t finished() const noexcept { return slot().finished; }
  /// The last call that was begun, unless its entry was finished.
  [[nodiscard]] handler_call unfinished_call() const;
  /// Leaves out what only the replica knows: its members, and whether it has stopped.
  [[nodiscard]] replica_report report() const;

  // For the machine.
  /// Moves the record into the file.
  void persist();
  void begin_call(const handler_call& x) noexcept {
    auto& to = slot();
    if (x.index <= to.finished.load(std::memory_order_relaxed))
      return;
    to.call_position.store(x.position, std::memory_order_relaxed);
    to.call_time_ns.store(x.time_ns, std::memory_order_relaxed);
    to.call_index.store(x.index, std::memory_order_release);
  }
  /// False if the entry's skips are no longer `obeyed`. Then nobody must see its outcome.
  [[nodiscard]] bool finish_entry(uint64_t index, int64_t time_ns, const skip_map& obeyed);
  /// For what a snapshot, or another file, shows to be finished.
  void note_finished(uint64_t index) noexcept { slot().finished = std::max(finished(), index); }

  // For `skip_registry`.
  /// False if the entry is finished, or another call is promised.
  [[nodiscard]] bool promise(const handler_call& x);
  void set_skips(skip_map skips);
  /// The replica was deleted.
  void discard();

private:
  [[nodiscard]] execution_slot& slot() const noexcept {
    return *slot_.load(std::memory_order_acquire);
  }

  std::atomic<execution_slot*> slot_{&in_memory_};
  std::atomic<bool> has_skips_{false};
  const std::shared_ptr<execution_file> file_;
  mutable std::mutex mutex_; ///< Guards `skips_`, and changes of `slot_`.
  skip_map skips_;
  execution_slot in_memory_;
};

} // namespace caucus::skips
