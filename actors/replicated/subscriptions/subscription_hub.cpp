#include "actors/replicated/subscriptions/subscription_hub.hpp"

#include "actors/interfaces/caller.hpp"
#include "actors/messaging/formats.hpp"
#include "actors/modules/changes/commands.hpp"

namespace caucus {

namespace {

/// A node that stops waits for the queries that it holds.
constexpr uint64_t poll_wait_ms = 1000;
/// A busy group isn't asked after each entry: that would cost as much as its commands. The
/// pause grows while only actors without subscribers change.
constexpr std::chrono::milliseconds poll_pause_min{50};
constexpr std::chrono::milliseconds poll_pause_max{250};
/// Many workflows end soon, so polls are more frequent for a while after a caller has begun to
/// wait.
constexpr std::chrono::milliseconds fast_poll_pause{5};
constexpr std::chrono::milliseconds fast_polling_time{500};
constexpr size_t waiting_callers_max = 10'000;
constexpr std::chrono::milliseconds failure_pause{100};
/// A replica that is cut off sees no changes, and only a leader can tell that there are none.
constexpr std::chrono::seconds confirmation_interval{5};
constexpr uint64_t query_timeout_ms = 2000;
/// Proxies close connections that are silent for 30 or 60 seconds.
constexpr std::chrono::seconds idle_report_interval{20};

} // namespace

uint64_t long_poll_ms(const query_batch& x) {
  const bool is_poll = x.how == freshness::stale && x.payloads.size() == 1
                       && is_own(x.payloads.front(), commands::changes);
  return is_poll ? std::min(x.timeout_ms, poll_wait_ms) : 0;
}

subscription_hub::subscription_hub(caf::actor_config& config, group_actor group,
                                   std::chrono::milliseconds timeout)
  : subscription_hub_actor::base{config}, group_{std::move(group)}, timeout_{timeout} {}

subscription_hub::behavior_type subscription_hub::make_behavior() {
  reported_idle_at_ = clock().now();
  return {
    [this](subscription_added& x) {
      add(std::move(x));
      poll();
      evaluate();
    },
    [this](subscription_ready x) {
      subscriptions_.set_ready(x.id);
      evaluate();
    },
    [this](subscription_removed x) { subscriptions_.remove(x.id); },
    [this](subscription_poll_due) {
      is_polling_ = false;
      poll();
    },
    [this](subscription_retry_due) {
      is_evaluating_ = false;
      evaluate();
    },
  };
}

void subscription_hub::add(subscription_added x) {
  const auto limit = x.who->time_limit();
  if (limit.count() == 0)
    return subscriptions_.add(std::move(x));
  if (subscriptions_.count_with_deadline() >= waiting_callers_max)
    return x.who->on_end({errc::proposal_dropped, "too many callers are waiting"});
  const auto now = clock().now();
  fast_polling_ends_ = now + fast_polling_time;
  subscriptions_.add(std::move(x), now + limit);
}

void subscription_hub::on_exit() {
  subscriptions_.end_all({errc::stopping, "the actor's replica on this node has stopped"});
  group_ = nullptr;
}

template <class F>
void subscription_hub::ask(query_batch queries, F on_answer) {
  const auto count = queries.payloads.size();
  request(group_, caf::infinite, std::move(queries))
    .then([on_answer](const std::vector<outcome>& results) { on_answer(results); },
          [on_answer, count](const caf::error&) {
            on_answer(std::vector(count, failed_outcome(errc::stopping, "the group has stopped")));
          });
}

void subscription_hub::poll() {
  if (is_polling_)
    return;
  if (subscriptions_.is_empty()) {
    polled_index_ = 0;
    polls_fail_since_ = queries_fail_since_ = std::nullopt;
    return;
  }
  is_polling_ = true;
  const auto now = clock().now();
  subscriptions_.end_overdue(now);
  if (now - reported_idle_at_ >= idle_report_interval) {
    reported_idle_at_ = now;
    subscriptions_.report_idle();
  }
  const bool is_linearizable =
    polled_index_ == 0 || polls_fail_since_ || now - confirmed_at_ >= confirmation_interval;
  ask({.how = is_linearizable ? freshness::linearizable : freshness::stale,
       .timeout_ms = is_linearizable ? query_timeout_ms : poll_wait_ms,
       .at_least = is_linearizable ? 0 : polled_index_ + 1,
       .payloads = {encode_own(commands::changes, polled_index_)}},
      [this, is_linearizable](const std::vector<outcome>& results) {
        on_changes(results.at(0), is_linearizable);
      });
}

void subscription_hub::on_changes(const outcome& x, bool is_linearizable) {
  if (!is_linearizable && x.reason == errc::timeout) { // Nothing has happened.
    poll_pause_ = {};
    return pause_polling({});
  }
  if (x.kind != outcome_kind::committed) {
    on_failure(x, polls_fail_since_);
    return pause_polling(failure_pause);
  }
  if (is_linearizable) {
    confirmed_at_ = clock().now();
    polls_fail_since_.reset();
  }
  if (is_linearizable && x.index < polled_index_) {
    subscriptions_.end_all({errc::no_such_group, "the group has gone back to an older state, by a "
                                                 "restore or a recovery; subscribe again"});
    seen_index_ = 0;
  }
  const auto changed = messaging::try_decode<changed_actors>(x.reply.view());
  const bool is_relevant =
    subscriptions_.note_changes(polled_index_ != 0 && changed ? *changed : std::nullopt);
  polled_index_ = x.index;
  seen_index_ = std::max(seen_index_, x.index);
  evaluate();
  poll_pause_ =
    is_relevant ? poll_pause_min : std::clamp(2 * poll_pause_, poll_pause_min, poll_pause_max);
  pause_polling(clock().now() < fast_polling_ends_ ? fast_poll_pause : poll_pause_);
}

void subscription_hub::pause_polling(std::chrono::milliseconds duration) {
  delayed_send(this, duration, subscription_poll_due{});
}

void subscription_hub::evaluate() {
  if (is_evaluating_)
    return;
  const auto due =
    std::make_shared<subscription_table::batch>(subscriptions_.take_due(limit_.commands()));
  if (due->queries.empty())
    return;
  is_evaluating_ = true;
  ask({.how = due->has_first_result ? freshness::linearizable : freshness::stale,
       .timeout_ms = query_timeout_ms,
       .at_least = due->has_first_result ? 0 : seen_index_,
       .payloads = std::move(due->queries)},
      [this, due](const std::vector<outcome>& results) { on_results(*due, results); });
}

void subscription_hub::on_results(const subscription_table::batch& asked,
                                  const std::vector<outcome>& results) {
  limit_.on_answers(results);
  const outcome* failure = nullptr;
  for (size_t i = 0; i < asked.subscriptions.size(); ++i) {
    const auto& x = results.at(i);
    if (has_reached_machine(x)) {
      seen_index_ = std::max(seen_index_, x.index);
      queries_fail_since_.reset();
      subscriptions_.deliver(asked.subscriptions[i], x);
    } else {
      failure = &x;
      subscriptions_.repeat(asked.subscriptions[i]);
    }
  }
  if (failure != nullptr) {
    on_failure(*failure, queries_fail_since_);
    delayed_send(this, failure_pause, subscription_retry_due{});
    return;
  }
  is_evaluating_ = false;
  evaluate();
}

void subscription_hub::on_failure(const outcome& x, std::optional<time_point>& since) {
  const error why{x.reason, x.detail.empty() ? std::string{explain(x.reason)} : x.detail};
  const auto now = clock().now();
  since = since.value_or(now);
  if (x.reason == errc::stopping || x.reason == errc::no_such_group) {
    subscriptions_.end_all(why);
  } else if (now - *since >= timeout_) {
    since = now;
    subscriptions_.report_failure(why);
  }
}

} // namespace caucus
