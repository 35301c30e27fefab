#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

namespace caucus {

/// The trace of a replica after one entry (ADR 0058).
struct trace_sample {
  uint64_t index = 0; ///< 0: there is no sample.
  uint32_t stamp = 0; ///< From the entry's time. Logs that differ have different stamps.
  uint32_t hash = 0;

  friend bool operator==(const trace_sample&, const trace_sample&) = default;
};

template <class F>
auto inspect(F& f, trace_sample& x) {
  return f(x.index, x.stamp, x.hash);
}

/// The newest first.
using trace_samples = std::vector<trace_sample>;

/// Recent samples of one replica. Its machine writes them. Thread-safe.
class replica_trace {
public:
  replica_trace(std::string name, uint64_t number) : group{std::move(name)}, id{number} {}

  /// Keeps the last sample for each power of two that divides an index. So two replicas have a
  /// sample in common even if one of them is thousands of entries behind.
  void add(const trace_sample& x) {
    const std::lock_guard guard{mutex_};
    samples_.at(std::min(static_cast<size_t>(std::countr_zero(x.index)), samples_.size() - 1)) = x;
  }
  void clear() {
    const std::lock_guard guard{mutex_};
    samples_ = {};
  }
  [[nodiscard]] trace_samples samples() const {
    std::unique_lock guard{mutex_};
    trace_samples found{samples_.begin(), samples_.end()};
    guard.unlock();
    std::erase(found, trace_sample{});
    std::ranges::sort(found, std::greater{}, &trace_sample::index);
    return found;
  }

  const std::string group;
  const uint64_t id;                  ///< Of the group.
  std::atomic<bool> is_listed{false}; ///< In the board's list of changed traces.
  std::atomic<bool> is_comparable{true};
  std::atomic<bool> needs_snapshot{false}; ///< At an orderly stop.
  std::atomic<bool> is_disputed{false};    ///< The replicas differ, and none has a majority.
  std::atomic<bool> is_overruled{false};   ///< An operator has chosen the leader's state.
  /// Up to here a majority has agreed, or there is nobody to compare with.
  std::atomic<uint64_t> settled_index{0};

private:
  mutable std::mutex mutex_;
  std::array<trace_sample, 16> samples_{};
};

/// The traces of this node's replicas. Thread-safe.
class trace_board {
public:
  using trace_ptr = std::shared_ptr<replica_trace>;

  trace_ptr add(const std::string& group, uint64_t id) {
    const std::lock_guard guard{mutex_};
    return traces_[id] = std::make_shared<replica_trace>(group, id);
  }
  void remove(const trace_ptr& x) {
    const std::lock_guard guard{mutex_};
    if (const auto found = traces_.find(x->id); found != traces_.end() && found->second == x)
      traces_.erase(found);
  }
  [[nodiscard]] trace_ptr find(uint64_t id) const {
    const std::lock_guard guard{mutex_};
    const auto found = traces_.find(id);
    return found == traces_.end() ? nullptr : found->second;
  }
  [[nodiscard]] std::map<uint64_t, trace_ptr> all() const {
    const std::lock_guard guard{mutex_};
    return traces_;
  }

  void note_change(const trace_ptr& x) {
    if (x->is_listed.load() || x->is_listed.exchange(true))
      return;
    const std::lock_guard guard{mutex_};
    changed_.push_back(x);
  }
  /// The traces with new samples since the last call.
  std::vector<trace_ptr> take_changed() {
    const std::lock_guard guard{mutex_};
    for (const auto& x : changed_)
      x->is_listed = false;
    return std::exchange(changed_, {});
  }

private:
  mutable std::mutex mutex_;
  std::map<uint64_t, trace_ptr> traces_;
  std::vector<trace_ptr> changed_;
};

} // namespace caucus
