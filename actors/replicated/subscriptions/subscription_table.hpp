#pragma once

#include "actors/modules/changes/change_log.hpp"
#include "actors/replicated/subscriptions/subscriber.hpp"

#include <list>
#include <map>
#include <set>

namespace caucus {

/// The subscriptions to the actors of one group, and which of their queries have to be run. It has
/// no clock and sends nothing; the `subscription_hub` owns it.
class subscription_table {
public:
  using time_point = std::chrono::steady_clock::time_point;

  /// Queries that are asked together. Equal ones are asked once.
  struct batch {
    std::vector<shared_bytes> queries;
    std::vector<std::vector<uint64_t>> subscriptions; ///< Of each query.
    /// A first result must be linearizable: its subscriber may come from another node.
    bool has_first_result = false;
  };

  [[nodiscard]] bool is_empty() const noexcept { return entries_.empty(); }

  [[nodiscard]] size_t count_with_deadline() const noexcept { return by_deadline_.size(); }
  void add(subscription_added x, std::optional<time_point> deadline = {});
  void remove(uint64_t id);
  void set_ready(uint64_t id);
  /// @returns whether they concern any subscription.
  bool note_changes(const changed_actors& changed);

  /// Queries whose actors have changed, and whose subscribers can take a result.
  [[nodiscard]] batch take_due(size_t queries_max);
  /// Passes a result on, to each subscriber whose last one was different.
  void deliver(const std::vector<uint64_t>& ids, const outcome& x);
  /// These queries have got no answer.
  void repeat(const std::vector<uint64_t>& ids);
  /// Tells each subscriber once that its value may be out of date.
  void report_failure(const error& why);
  void report_idle();
  void end_overdue(time_point now);
  void end_all(const error& why);

private:
  struct entry {
    subscription_added what;
    std::optional<time_point> deadline{};
    std::optional<uint64_t> result_hash{}; ///< Of the result that was delivered last.
    bool has_had_value = false;
    bool is_outdated = true;
    bool is_ready = true;
    std::optional<std::list<uint64_t>::iterator> place_in_queue{};
  };

  void queue_if_due(entry& x);
  static void deliver_to(entry& x, const outcome& result, uint64_t hash);

  std::map<uint64_t, entry> entries_;
  std::set<std::pair<uint32_t, uint64_t>> by_actor_; ///< The hash of its name, and the id.
  std::set<std::pair<time_point, uint64_t>> by_deadline_;
  std::list<uint64_t> due_;
};

} // namespace caucus
