#pragma once

#include "base/ids.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <map>
#include <mutex>
#include <set>
#include <vector>

namespace caucus {

/// The groups that a stopping node still leads, in the order in which it transfers them: groups
/// with waiting requests, other awake groups, sleeping groups. Each replica reports its standing
/// when the stop begins, and whenever it changes. `hand_over` starts the transfers. Thread-safe.
class led_groups {
public:
  /// Groups with the first three standings wait for their transfer, in this order.
  enum class standing : uint8_t {
    busy,
    awake,
    asleep,
    leaving, ///< Due for transfer, and a voter can take over.
    alone,   ///< Due for transfer, but no voter can take over.
    free,    ///< This node doesn't lead it.
  };

  /// Expects a report from this many replicas. Returns false if `forgo` was called.
  bool begin(size_t replicas) {
    const std::lock_guard guard{mutex_};
    unheard_ = replicas;
    has_begun_ = !is_forgone_;
    return has_begun_;
  }
  void forgo() {
    const std::lock_guard guard{mutex_};
    is_forgone_ = true;
  }
  /// Whether the node is stopping.
  [[nodiscard]] bool has_begun() const noexcept { return has_begun_; }

  void tell(group_id group, standing now) {
    const std::lock_guard guard{mutex_};
    const auto [known, is_new] = all_.try_emplace(group, standing::free);
    unheard_ -= is_new && unheard_ > 0 ? 1 : 0;
    if (known->second == standing::leaving && now < standing::leaving)
      return; // The replica doesn't know yet that its transfer is due.
    move(group, known->second, now);
  }

  /// Returns the groups whose transfer begins now, so that at most `at_a_time` are under way. Idle
  /// groups wait until all replicas have reported whether they are busy.
  std::vector<group_id> give_turns(size_t at_a_time) {
    const std::lock_guard guard{mutex_};
    std::vector<group_id> chosen;
    for (const auto next : {standing::busy, standing::awake, standing::asleep}) {
      auto& waiting = in(next);
      while (!waiting.empty() && in(standing::leaving).size() < at_a_time) {
        const auto group = *waiting.begin();
        move(group, all_.at(group), standing::leaving);
        chosen.push_back(group);
      }
      if (!waiting.empty() || unheard_ > 0)
        break;
    }
    return chosen;
  }
  [[nodiscard]] bool has_turn(group_id group) const {
    const std::lock_guard guard{mutex_};
    const auto found = all_.find(group);
    return found != all_.end() && found->second >= standing::leaving;
  }

  /// Whether all replicas have reported, and only groups remain that no other node can lead.
  [[nodiscard]] bool is_done() const {
    const std::lock_guard guard{mutex_};
    return unheard_ == 0
           && std::all_of(groups_.begin(), groups_.begin() + index_of(standing::alone),
                          [](const auto& x) { return x.empty(); });
  }
  /// The number of groups that the node still leads.
  [[nodiscard]] size_t size() const {
    const std::lock_guard guard{mutex_};
    size_t all = 0;
    for (const auto& x : groups_)
      all += x.size();
    return all;
  }

private:
  static constexpr auto kinds = static_cast<size_t>(standing::free);

  static constexpr size_t index_of(standing x) noexcept { return static_cast<size_t>(x); }
  std::set<group_id>& in(standing x) { return groups_[index_of(x)]; }

  void move(group_id group, standing& from, standing to) {
    if (from != standing::free)
      in(from).erase(group);
    if (to != standing::free)
      in(to).insert(group);
    from = to;
  }

  mutable std::mutex mutex_;
  std::atomic<bool> has_begun_{false};
  bool is_forgone_ = false;
  size_t unheard_ = 0;
  std::map<group_id, standing> all_;
  std::array<std::set<group_id>, kinds> groups_; ///< The groups that the node leads, by standing.
};

} // namespace caucus
