#pragma once

#include <algorithm>
#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace caucus {

/// The machines of a node that haven't ended, and which of them are at work: a stop that can't wait
/// names them. Thread-safe.
class machine_roster {
public:
  struct place {
    const std::string group;
    std::atomic<bool> is_at_work{false}; ///< The application's code runs.
    std::atomic<bool> has_left{false};
    std::atomic<uint64_t> calls{0}; ///< Of that code. Only the machine's actor counts.
    std::atomic<uint64_t> entry{0}; ///< The index of the entry that is being executed, or 0.

    void count_call() noexcept {
      calls.store(calls.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
    }
  };

  std::shared_ptr<place> enter(std::string group) {
    const std::lock_guard guard{mutex_};
    if (places_.size() == places_.capacity())
      forget_those_who_left();
    return places_.emplace_back(new place{.group = std::move(group)});
  }
  /// For a handler that outlasts its machine. The roster isn't empty while the result exists.
  std::shared_ptr<void> hold(std::string group) {
    return {nullptr, [held = enter(std::move(group))](void*) {
              held->has_left.store(true, std::memory_order_release);
            }};
  }

  [[nodiscard]] bool is_empty() const {
    const std::lock_guard guard{mutex_};
    forget_those_who_left();
    return places_.empty();
  }
  /// Their groups, each with the number of the call that is running.
  [[nodiscard]] std::map<std::string, uint64_t> at_work() const {
    const std::lock_guard guard{mutex_};
    forget_those_who_left();
    std::map<std::string, uint64_t> found;
    for (const auto& x : places_)
      if (x->is_at_work.load(std::memory_order_relaxed))
        found.emplace(x->group, x->calls.load(std::memory_order_relaxed));
    return found;
  }

  /// 0 unless the group's machine is executing an entry.
  [[nodiscard]] uint64_t running_entry(const std::string& group) const {
    const std::lock_guard guard{mutex_};
    for (const auto& x : places_)
      if (x->is_at_work && x->group == group)
        return x->entry;
    return 0;
  }

private:
  void forget_those_who_left() const {
    std::erase_if(places_,
                  [](const auto& x) { return x->has_left.load(std::memory_order_acquire); });
  }

  mutable std::mutex mutex_;
  mutable std::vector<std::shared_ptr<place>> places_;
};

/// While the application's code runs.
class at_work {
public:
  explicit at_work(machine_roster::place& place) : shown_{place.is_at_work} {
    place.count_call();
    shown_.store(true, std::memory_order_relaxed);
  }
  ~at_work() { shown_.store(false, std::memory_order_relaxed); }
  at_work(const at_work&) = delete;
  at_work& operator=(const at_work&) = delete;

private:
  std::atomic<bool>& shown_;
};

} // namespace caucus
