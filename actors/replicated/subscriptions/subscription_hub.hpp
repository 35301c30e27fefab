#pragma once

#include "actors/replicated/machine/batch_limit.hpp"
#include "actors/replicated/subscriptions/subscription_table.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace caucus {

/// Serves all subscriptions of one program to the actors of one group (ADR 0040). It asks the group
/// which actors have changed, with a query that waits for the next entry, and runs their
/// subscribers' queries again. One batch of queries is under way at a time, and each must see what
/// the one before has seen, so no result is older than an earlier one.
///
/// A `typed_handle` starts it for its first subscription, and ends it.
class subscription_hub final : public subscription_hub_actor::base {
public:
  /// After `timeout` without an answer from the group, the subscribers are told.
  subscription_hub(caf::actor_config& config, group_actor group, std::chrono::milliseconds timeout);

  behavior_type make_behavior() override;
  const char* name() const override { return "subscription_hub"; }
  void on_exit() override;

private:
  using time_point = caf::actor_clock::time_point;

  void add(subscription_added x);
  void poll();
  void on_changes(const outcome& x, bool is_linearizable);
  void pause_polling(std::chrono::milliseconds duration);
  void evaluate();
  void on_results(const subscription_table::batch& asked, const std::vector<outcome>& results);
  /// Ends the subscriptions if the group is gone, and tells them if it has failed for long.
  void on_failure(const outcome& x, std::optional<time_point>& since);
  /// `on_answer` gets one outcome for each query, also if the group doesn't answer.
  template <class F>
  void ask(query_batch queries, F on_answer);

  group_actor group_;
  const std::chrono::milliseconds timeout_;
  subscription_table subscriptions_;
  batch_limit limit_;
  uint64_t polled_index_ = 0; ///< The changes up to here are known; 0: none is.
  uint64_t seen_index_ = 0;   ///< The highest that any answer was based on.
  time_point confirmed_at_{}; ///< When a leader has last shown that the answers are current.
  time_point reported_idle_at_{};
  time_point fast_polling_ends_{};
  std::chrono::milliseconds poll_pause_{};
  std::optional<time_point> polls_fail_since_;
  std::optional<time_point> queries_fail_since_;
  bool is_polling_ = false;    ///< Or pausing between two polls.
  bool is_evaluating_ = false; ///< Or pausing after a failure.
};

/// How long a replica may hold this batch because it waits for changes; 0 for all other batches.
[[nodiscard]] uint64_t long_poll_ms(const query_batch& x);

} // namespace caucus
