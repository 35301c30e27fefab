#pragma once

#include <algorithm>
#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace caucus {

/// The unfinished outside calls to one destination.
struct call_figures {
  uint64_t waiting = 0; ///< All of them.
  uint64_t running = 0;
  uint64_t failing = 0;            ///< An attempt hasn't succeeded.
  int64_t next_due_ns = INT64_MAX; ///< By the log's time.
  std::string last_failure{};
};
using call_figures_map = std::map<std::string, call_figures>; ///< By destination.

/// The figures of a shard, or of a group that exchanges messages. Only the group's machine writes
/// them.
struct actor_gauge {
  std::string group;
  bool is_shard = false;

  std::atomic<uint64_t> actors{0};
  std::atomic<uint64_t> commands{0}; ///< Executed since this replica was opened.
  std::atomic<uint64_t> memory_bytes{0};
  std::atomic<uint64_t> file_bytes{0};
  std::atomic<uint64_t> undelivered{0};
  std::atomic<int64_t> oldest_sent_ns{0}; ///< By the log's time; 0 if nothing is undelivered.
  std::atomic<uint64_t> dead_letters{0};
  std::atomic<uint64_t> timers{0};
  std::atomic<uint64_t> paused_actors{0};
  std::atomic<uint64_t> outdated_indexes{0};
  std::atomic<uint64_t> troubled_workflows{0}; ///< Paused, or with a failed compensation.
  std::atomic<uint64_t> abandoned_stacks{0};   ///< Of workflows that couldn't be unwound.
  std::atomic<uint64_t> large_actors{0};       ///< Above half of the limit for a state.
  std::atomic<int64_t> next_due_ns{INT64_MAX}; ///< The agenda has nothing before this log time.
  /// It is a shard, or a relay has worked with it.
  std::atomic<bool> is_delivering{false};
  std::atomic<bool> is_held{false}; ///< By a backup, as of the last entry.
  /// The relay has been told of new messages, and hasn't looked yet. The relay resets it.
  std::atomic<bool> is_relay_told{false};
  std::atomic<bool> is_call_runner_notified{false}; ///< The same for outside calls.
  std::atomic<bool> has_calls{false};
  std::atomic<uint64_t> restoration{0};        ///< The last one that the group has noted.
  std::atomic<uint64_t> last_restored_call{0}; ///< A lost history may have sent the calls up to it.
  /// After a restore. The leader's `call_runner` writes it.
  std::atomic<bool> are_calls_held{false};
  std::atomic<int64_t> calls_changed_ns{0}; ///< By the log's time.

  /// How long the oldest undelivered message has waited.
  [[nodiscard]] int64_t oldest_age_ns(int64_t wall_ns) const {
    const auto sent_ns = oldest_sent_ns.load();
    return undelivered == 0 || sent_ns == 0 || sent_ns > wall_ns ? 0 : wall_ns - sent_ns;
  }

  /// Keeps the number, and the first few names.
  void set_paused(std::vector<std::string> names) {
    constexpr size_t names_max = 20;
    paused_actors = names.size();
    names.resize(std::min(names.size(), names_max));
    const std::lock_guard guard{mutex_};
    paused_names_ = std::move(names);
  }
  [[nodiscard]] std::vector<std::string> paused_names() const {
    const std::lock_guard guard{mutex_};
    return paused_names_;
  }
  /// The actor, or else the group, whose queue of messages is full. Empty if none is.
  void set_backlogged(std::string name) {
    const std::lock_guard guard{mutex_};
    backlogged_ = std::move(name);
  }
  [[nodiscard]] std::string backlogged() const {
    const std::lock_guard guard{mutex_};
    return backlogged_;
  }

  void set_calls(call_figures_map figures) {
    const std::lock_guard guard{mutex_};
    calls_.swap(figures);
    has_calls = !calls_.empty();
  }
  [[nodiscard]] call_figures_map calls() const {
    const std::lock_guard guard{mutex_};
    return calls_;
  }

private:
  mutable std::mutex mutex_;
  call_figures_map calls_;
  std::vector<std::string> paused_names_;
  std::string backlogged_;
};

/// A named actor's handler that its shard has left behind.
struct slow_call {
  std::string actor; ///< KIND/NAME
  std::string message;
  std::function<int64_t()> running_ms;
  bool is_logged = false; ///< Only the health monitor uses it.
};

/// A call that has ended a process with this node's executable.
struct crashed_call {
  std::string kind;
  std::string actor;
  std::string message;
  uint64_t fingerprint = 0;
  int64_t expires_ns = INT64_MAX; ///< By the log's time.
};

/// The gauges of this node's replicas, as long as their machines keep them. Thread-safe.
class actor_board {
public:
  using gauge_ptr = std::shared_ptr<actor_gauge>;

  gauge_ptr add(const std::string& group, bool is_shard) {
    auto gauge = std::make_shared<actor_gauge>();
    gauge->group = group;
    gauge->is_shard = is_shard;
    const std::lock_guard guard{mutex_};
    gauges_.insert_or_assign(group, gauge);
    return gauge;
  }
  /// Null unless the group is a shard, or exchanges messages.
  [[nodiscard]] gauge_ptr find(const std::string& group) {
    const std::lock_guard guard{mutex_};
    const auto found = gauges_.find(group);
    return found == gauges_.end() ? nullptr : found->second.lock();
  }
  /// It is listed while the result exists.
  std::shared_ptr<void> add_slow_call(slow_call x) {
    auto listed = std::make_shared<slow_call>(std::move(x));
    const std::lock_guard guard{mutex_};
    std::erase_if(slow_calls_, [](const auto& other) { return other.expired(); });
    slow_calls_.push_back(listed);
    return listed;
  }
  /// The oldest first.
  [[nodiscard]] std::vector<std::shared_ptr<slow_call>> slow_calls() {
    std::vector<std::shared_ptr<slow_call>> found;
    const std::lock_guard guard{mutex_};
    for (const auto& x : slow_calls_)
      if (auto running = x.lock())
        found.push_back(std::move(running));
    return found;
  }

  /// It is listed while the result exists.
  std::shared_ptr<void> add_crashed_call(crashed_call x) {
    auto listed = std::make_shared<crashed_call>(std::move(x));
    const std::lock_guard guard{mutex_};
    crashed_calls_.push_back(listed);
    last_crash_expiry_ns_ = std::max(last_crash_expiry_ns_.load(), listed->expires_ns);
    return listed;
  }
  /// Those that haven't expired. It takes no lock if there are none.
  [[nodiscard]] std::vector<crashed_call> crashed_calls(int64_t now_ns) {
    std::vector<crashed_call> found;
    if (now_ns >= last_crash_expiry_ns_)
      return found;
    int64_t last_expiry_ns = 0;
    const std::lock_guard guard{mutex_};
    std::erase_if(crashed_calls_, [&](const auto& x) {
      const auto call = x.lock();
      if (!call)
        return true;
      last_expiry_ns = std::max(last_expiry_ns, call->expires_ns);
      if (call->expires_ns > now_ns)
        found.push_back(*call);
      return false;
    });
    last_crash_expiry_ns_ = last_expiry_ns;
    return found;
  }

  /// In the order of the groups' names.
  [[nodiscard]] std::vector<gauge_ptr> all() {
    std::vector<gauge_ptr> found;
    const std::lock_guard guard{mutex_};
    std::erase_if(gauges_, [&](const auto& x) {
      auto gauge = x.second.lock();
      if (!gauge)
        return true;
      found.push_back(std::move(gauge));
      return false;
    });
    return found;
  }

private:
  std::mutex mutex_;
  std::map<std::string, std::weak_ptr<actor_gauge>> gauges_;
  std::vector<std::weak_ptr<slow_call>> slow_calls_;
  std::vector<std::weak_ptr<crashed_call>> crashed_calls_;
  std::atomic<int64_t> last_crash_expiry_ns_{0};
};

} // namespace caucus
