#pragma once

#include "base/ids.hpp"

#include <functional>
#include <memory>
#include <mutex>

namespace caucus::outcomes {

/// Unwinds the thread of a late handler, whose shard has gone on without it. Whoever catches it
/// must touch nothing of that shard.
struct run_abandoned {};

/// Lets a shard go on while one of its handlers keeps its thread (ADR 0080). The thread that runs
/// the shard's host owns it until the handler is *detached*. Then another thread resumes the host.
class handler_watch {
public:
  /// A handler that is found at work for so long is late.
  static constexpr int64_t patience_ns = 100'000'000;

  struct host {
    std::function<void()> resume{}; ///< Queues the host's actor in the place of the late thread.
    /// The node doesn't end while the result exists.
    std::function<std::shared_ptr<void>()> hold_node{};
    std::function<int64_t()> now_ns{};
  };

  /// One call of a handler, on its thread's stack.
  class run {
  public:
    /// Called under the `mutex`, on any thread, while the shard is as the handler has found it.
    virtual void on_detached() = 0;
    [[nodiscard]] virtual int64_t late_after_ns() const noexcept { return patience_ns; }

  protected:
    ~run() = default;
  };

  /// Before the first call.
  void connect(host to) { host_ = std::move(to); }
  [[nodiscard]] const host& connected() const noexcept { return host_; }

  // For the thread that runs the host.
  /// Only while this is set can the host be resumed elsewhere.
  bool is_armed = false;
  /// Of the current query: it may see any state from this index on.
  index_t query_floor{};
  /// Set if the query has got a late result, which is of the state at this index.
  std::optional<index_t> late_index{};
  /// Grows whenever uncommitted outcomes are discarded, which a late handler may have read.
  uint64_t history = 0;
  /// Whether a handler was detached since the last call.
  bool take_detachment() noexcept { return std::exchange(has_detached_, false); }

  void begin(run& next) {
    const std::lock_guard guard{mutex};
    running_ = &next;
    ++runs_;
  }
  /// For a handler that is expected to be late.
  void detach(run& own) {
    const std::lock_guard guard{mutex};
    if (running_ == &own)
      detach_running();
  }
  /// False if it was detached.
  [[nodiscard]] bool end(run& own) {
    const std::lock_guard guard{mutex};
    const bool is_attached = running_ == &own;
    if (is_attached)
      running_ = nullptr;
    return is_attached;
  }

  /// From time to time, on any other thread. It never waits.
  void look(int64_t now_ns) {
    const std::unique_lock guard{mutex, std::try_to_lock};
    if (!guard || running_ == nullptr)
      return;
    if (std::exchange(seen_run_, runs_) != runs_)
      seen_ns_ = now_ns;
    else if (now_ns - seen_ns_
             >= running_->late_after_ns() / 10 * 9) // Ticks may come a little early.
      detach_running();
  }

  /// A handler holds it while it reads the shard's records.
  std::mutex mutex;

private:
  void detach_running() {
    std::exchange(running_, nullptr)->on_detached();
    has_detached_ = true;
    host_.resume();
  }

  host host_;
  run* running_ = nullptr;
  uint64_t runs_ = 0;
  uint64_t seen_run_ = 0;
  int64_t seen_ns_ = 0;
  bool has_detached_ = false;
};

} // namespace caucus::outcomes
