#pragma once

#include "actors/interfaces/interfaces.hpp"
#include "base/rng.hpp"

#include <algorithm>
#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

namespace caucus {

/// Which of the node's replicas need ticks. One that sleeps costs the node's timer nothing. Of one
/// that is awake at most one tick waits in its mailbox: a worker that is late takes what its peers
/// sent meanwhile, then one tick, and the time that it was late never counts as their silence.
///
/// Replicas without a leader wait for nothing but an election, so only some of them are ticked at a
/// time: where thousands lose, or never had, one, elections that all run at once are so slow that
/// they disturb each other for ever. Each node begins with others of its groups, so that mostly one
/// node alone campaigns. Of those that have one, only some are ticked at a time, too, where many
/// are awake, as while a member is away: each tick costs all the group's nodes some messages. All
/// members' nodes have about the same groups awake, so they slow down together.
///
/// Thread-safe: replicas come and go on their workers, the pulse asks on its own.
class tick_roster {
public:
  /// What a replica needs ticks for.
  struct needs {
    bool core = true;         ///< Its core is awake.
    bool leader = true;       ///< And knows no leader that can be reached.
    bool is_expected = false; ///< Somebody or something waits for time to pass.

    friend bool operator==(const needs&, const needs&) = default;
  };

  /// A replica's place in it.
  class place {
  public:
    place(replica_actor who, group_id group, uint64_t turn)
      : who_{std::move(who)}, group_{group}, turn_{turn} {}

    /// The tick that waited is being looked at: the next may come. True if one that counts came due
    /// behind it.
    bool take_tick() noexcept {
      is_tick_waiting_.store(false, std::memory_order_relaxed);
      return is_tick_owed_.exchange(false, std::memory_order_relaxed);
    }

  private:
    friend class tick_roster;

    [[nodiscard]] bool is_awake() const noexcept {
      return who_ && (needs_.core || needs_.is_expected);
    }
    [[nodiscard]] bool is_seeking() const noexcept { return needs_.core && needs_.leader; }
    /// In which order this node's groups look for leaders.
    [[nodiscard]] std::pair<uint64_t, group_id> order() const noexcept { return {turn_, group_}; }

    replica_actor who_;
    group_id group_;
    uint64_t turn_;
    std::atomic<bool> is_tick_waiting_{false};
    std::atomic<bool> is_tick_owed_{false};
    needs needs_;                     ///< The roster's mutex guards this and what follows.
    uint32_t tries_ = 0;              ///< Ticks in its present turn to find a leader.
    bool does_waiting_count_ = false; ///< The tick that waits, or waited last.
    bool is_listed_ = false;          ///< Among those that are, or were a moment ago, awake.
  };
  using place_ptr = std::shared_ptr<place>;

  /// How many look for a leader at a time, and for how many ticks if others wait for their turn.
  struct limits {
    size_t leaderless = 0;
    uint32_t tries = 0;
    /// Of those that have a leader: with more awake than this each takes every second tick only,
    /// with twice as many every third, and so on.
    size_t led = 2000;
  };

  place_ptr enter(group_id group, node_id self, replica_actor who) {
    const auto turn = rng::mix(rng::mix(self.value()) ^ group.value());
    auto entered = std::make_shared<place>(std::move(who), group, turn);
    const std::lock_guard guard{mutex_};
    all_.insert_or_assign(group, entered);
    count(entered);
    return entered;
  }

  void tell(const place_ptr& who, const needs& now) {
    const std::lock_guard guard{mutex_};
    if (!now.leader)
      who->tries_ = 0;
    awake_ -= who->is_awake() ? 1 : 0;
    who->needs_ = now;
    if (who->is_awake())
      count(who);
  }
  /// The replica ends.
  void leave(const place_ptr& who) {
    const std::lock_guard guard{mutex_};
    awake_ -= who->is_awake() ? 1 : 0;
    who->who_ = nullptr; // A replica and its place own each other until now.
    if (auto found = all_.find(who->group_); found != all_.end() && found->second == who)
      all_.erase(found);
  }

  /// `visit(group, replica, counts)` for those to whom a tick is due and whose last one doesn't
  /// wait any more. One that doesn't count is for what waits beside the core.
  template <class F>
  void for_each_due(const limits& at_a_time, F&& visit) {
    const std::lock_guard guard{mutex_};
    const uint64_t turns = 1 + awake_ / at_a_time.led;
    ++round_;
    list_awake();
    const auto is_in_turn = [&](const place_ptr& x) {
      return x->is_seeking() && x->tries_ > 0 && x->tries_ < at_a_time.tries;
    };
    // Who is in its turn keeps it: an election needs ticks one after the other.
    const auto in_turn =
      static_cast<size_t>(std::count_if(listed_.begin(), listed_.end(), is_in_turn));
    size_t going_on = std::min(in_turn, at_a_time.leaderless);
    size_t beginning = at_a_time.leaderless - going_on;
    for (auto& one : listed_) {
      bool counts = one->needs_.core;
      if (one->is_seeking()) {
        auto& room = is_in_turn(one) ? going_on : beginning;
        counts = room > 0 && one->tries_ < at_a_time.tries;
        room -= counts ? 1 : 0;
      } else if (counts) {
        counts = (one->turn_ + round_) % turns == 0;
      }
      if (!counts && !one->needs_.is_expected)
        continue;
      if (!one->is_tick_waiting_.exchange(true, std::memory_order_relaxed)) {
        one->does_waiting_count_ = counts;
        one->tries_ += counts ? 1 : 0;
        visit(one->group_, one->who_, counts);
      } else if (counts && !std::exchange(one->does_waiting_count_, true)) {
        one->is_tick_owed_.store(true, std::memory_order_relaxed);
        ++one->tries_;
      }
    }
    if (beginning > 0) // All had their turn: it begins anew.
      for (auto& one : listed_)
        one->tries_ = one->tries_ < at_a_time.tries ? one->tries_ : 0;
  }
  template <class F>
  void for_each(F&& visit) const {
    const std::lock_guard guard{mutex_};
    for (const auto& [group, one] : all_)
      visit(one->who_);
  }

  [[nodiscard]] size_t awake() const {
    const std::lock_guard guard{mutex_};
    return awake_;
  }

private:
  /// Precondition: it is awake, and wasn't.
  void count(const place_ptr& who) {
    ++awake_;
    if (!std::exchange(who->is_listed_, true))
      woken_.push_back(who);
  }

  /// All that are awake, in their order: a list, because with thousands of groups each step through
  /// a tree is a miss of the CPU's caches.
  void list_awake() {
    std::erase_if(listed_, [](const place_ptr& x) { return !(x->is_listed_ = x->is_awake()); });
    const auto before = [](const place_ptr& a, const place_ptr& b) {
      return a->order() < b->order();
    };
    std::erase_if(woken_, [](const place_ptr& x) { return !(x->is_listed_ = x->is_awake()); });
    std::sort(woken_.begin(), woken_.end(), before);
    const auto middle = static_cast<std::ptrdiff_t>(listed_.size());
    listed_.insert(listed_.end(), woken_.begin(), woken_.end());
    std::inplace_merge(listed_.begin(), listed_.begin() + middle, listed_.end(), before);
    woken_.clear();
  }

  mutable std::mutex mutex_;
  std::map<group_id, place_ptr> all_;
  size_t awake_ = 0;
  std::vector<place_ptr> listed_; ///< Were awake at the last round, in their order.
  std::vector<place_ptr> woken_;  ///< Since then.
  uint64_t round_ = 0;            ///< Of ticks.
};

} // namespace caucus
