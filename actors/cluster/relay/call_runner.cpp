#include "actors/cluster/relay/call_runner.hpp"

#include "actors/modules/outside_calls/commands.hpp"
#include "actors/outside/attempt_rules.hpp"
#include "actors/outside/request_content.hpp"
#include "actors/peers/founding_origin.hpp"
#include "caucus/named_actors.hpp"

namespace caucus::cluster {

namespace {

/// A claim outlasts its request's timeout by so many election timeouts, for the report.
constexpr int64_t report_timeouts = 3;
constexpr int64_t call_warning_interval_ns = 10'000'000'000;

/// An upper bound.
size_t encoded_bytes(const messaging::attempt_report& x) {
  constexpr size_t other_fields = 128;
  return x.body.size() + x.reason.size() + other_fields;
}

size_t encoded_bytes(const messaging::raw_reports::value_type& x) {
  return encoded_bytes(x.second);
}

/// The first reports, as many as one request should carry.
template <class Reports>
auto first_batch_of(const Reports& reports, const node_options& options) {
  std::vector<typename Reports::value_type> batch;
  for (size_t bytes = 0; batch.size() < reports.size() && bytes <= options.proposal_bytes_max / 4;)
    bytes += encoded_bytes(batch.emplace_back(reports[batch.size()]));
  return batch;
}

} // namespace

call_runner::behavior_type call_runner::make_behavior() {
  return {[this](const messages_waiting& x) {
            if (const auto gauge = x.sender.lock())
              add_group(gauge);
          },
          [this](cluster_tick) { on_tick(); }, [this](const wake_up&) { take_turn(); },
          [this](attempt_ended& x) { end_attempt(x); }};
}

void call_runner::on_exit() {
  groups_.clear();
  attempts_.clear();
}

void call_runner::look_for_restorations() {
  next_survey_ns_ = now_ns() + context_.timeouts_ns(1);
  for (const auto& gauge : context_.reports.actors->all()) {
    const auto raft = context_.reports.board.find(gauge->group);
    const auto hold = (raft ? hold_of(gauge->group, *raft) : std::nullopt).value_or(call_hold{});
    gauge->are_calls_held = hold.is_held;
    if (hold.restoration != 0 && hold.restoration != gauge->restoration)
      add_group(gauge);
  }
}

void call_runner::on_tick() {
  if (context_.node.network)
    destinations_ = context_.node.network->destinations();
  if (destinations_.empty() && groups_.empty())
    return;
  std::erase_if(groups_, [this](const auto& x) {
    auto& group = *x.second;
    group.waits_for_tick = false;
    const auto gauge = group.gauge.lock();
    if (!gauge || group.raft != context_.reports.board.find(group.name))
      return true;
    gauge->is_call_runner_notified = false;
    // A former leader still reports its answers, through the new one.
    return !group.has_work() && (!gauge->has_calls || group.raft->leader != context_.self());
  });
  for (const auto& gauge : context_.reports.actors->all())
    if (gauge->has_calls)
      add_group(gauge);
  if (now_ns() >= next_survey_ns_)
    look_for_restorations();
  arm();
}

void call_runner::add_group(const actor_board::gauge_ptr& gauge) {
  if (groups_.contains(gauge->group))
    return arm();
  auto raft = context_.reports.board.find(gauge->group);
  if (destinations_.empty() || !raft || raft->leader != context_.self())
    return;
  const auto replica = context_.host.find_replica(gauge->group, raft->generation).group;
  if (!replica)
    return;
  groups_[gauge->group] = std::make_shared<calling_group>(
    calling_group{gauge->group, gauge, std::move(raft), caf::actor_cast<group_actor>(replica)});
  arm();
}

void call_runner::arm() {
  if (!std::exchange(is_armed_, true))
    send(this, wake_up{});
}

void call_runner::take_turn() {
  is_armed_ = false;
  context_.reports.has_unreported_calls = true; // Before this turn looks whether the node stops.
  std::vector<group_ptr> idle;
  for (const auto& [group_name, group] : groups_)
    if (!group->is_busy && !group->waits_for_tick)
      idle.push_back(group);
  std::ranges::stable_sort(idle, {}, &calling_group::last_claim);
  for (const auto& group : idle)
    group->raw_reports.empty() ? take_step(group) : read_answers(group);
  context_.reports.has_unreported_calls =
    std::ranges::any_of(groups_, [](const auto& x) { return x.second->has_work(); });
}

std::optional<call_hold> call_runner::hold_of(const std::string& group,
                                              const group_gauge& raft) const {
  if (raft.leader != context_.self() || !context_.copy->status()->is_fresh())
    return std::nullopt;
  // First, because it turns false only after the catalog's copy has the hold.
  const bool has_copied_directory = context_.has_copied_directory();
  if (has_copied_directory && context_.can_hold_calls_in_catalog())
    return std::nullopt; // Operators see the hold only once they can release it.
  const auto all = context_.copy->all();
  const auto record = context_.copy->find(group);
  const auto founding = context_.peers.registry->founding();
  if (!record || record->generation != raft.generation || all->founding != founding.id.value())
    return std::nullopt;
  auto hold = call_hold::of(*all, *record, has_begun_with_data(founding));
  hold.is_held = hold.is_held || has_copied_directory;
  return hold;
}

int64_t call_runner::log_time(const calling_group& group) const {
  // Until the first step has told the time, every call counts as due.
  return group.log_ahead_ns ? context_.node.lasting_ns() + *group.log_ahead_ns
                            : messaging::never_ns;
}

template <class Request>
void call_runner::ask_replica(const group_ptr& group, Request what,
                              const std::function<void(const shared_bytes*)>& on_done) {
  group->is_busy = true;
  const auto finish = [this, group, on_done](const shared_bytes* bytes) {
    group->is_busy = false;
    group->waits_for_tick = group->is_stuck = bytes == nullptr;
    on_done(bytes);
    arm();
  };
  request(group->replica, caf::infinite, std::move(what))
    .then([finish](
            const outcome& x) { finish(x.kind == outcome_kind::committed ? &x.reply : nullptr); },
          [finish](const caf::error&) { finish(nullptr); });
}

void call_runner::read_answers(const group_ptr& group) {
  const auto batch = first_batch_of(group->raw_reports, context_.node.options);
  ask_replica(
    group, query{.how = freshness::stale, .payload = encode_own(commands::read_answers, batch)},
    [this, group, count = std::ssize(batch)](const shared_bytes* bytes) {
      if (bytes == nullptr)
        return;
      group->raw_reports.erase(group->raw_reports.begin(), group->raw_reports.begin() + count);
      for (auto& report :
           messaging::decode<std::vector<messaging::attempt_report>>(bytes->view())) {
        if (encoded_bytes(report) > context_.node.options.proposal_bytes_max / 2) {
          report.body.clear();
          reject_answer(report, "the answer's value has more than half of proposal-bytes-max");
        }
        group->reports.push_back(std::move(report));
      }
      take_step(group);
    });
}

int64_t call_runner::claim_duration_ns(const outside::destination& to) const {
  return static_cast<int64_t>(to.timeout_ms) * 1'000'000 + context_.timeouts_ns(report_timeouts);
}

void call_runner::add_claims(calling_group& group, messaging::call_step& step) {
  const auto gauge = group.gauge.lock();
  const auto hold = gauge ? hold_of(group.name, *group.raft) : std::nullopt;
  if (!hold || context_.reports.is_ending_calls)
    return;
  gauge->are_calls_held = hold->is_held;
  if (hold->restoration != gauge->restoration) {
    if (group.running != 0 || !group.raw_reports.empty()) // The group would repeat these attempts.
      return;
    step.restoration = hold->restoration;
  }
  if (hold->is_held)
    return;
  gauge->is_call_runner_notified = false;
  const auto all = context_.copy->all();
  for (const auto& [destination, figures] : gauge->calls()) {
    const auto to = destinations_.find(destination);
    if (to == destinations_.end())
      continue;
    const bool is_due =
      figures.next_due_ns <= std::max(log_time(group), gauge->calls_changed_ns.load());
    if (!to->second->is_disabled && (!is_due || all->paused_destinations.contains(destination)))
      continue;
    // A group that hangs must not keep the whole concurrency from the others.
    const auto share = group.is_stuck ? 1 : (to->second->concurrency + 1) / 2;
    const auto count = throttles_[destination].reserve(
      *to->second, std::clamp<uint64_t>(figures.waiting - figures.running, 1, share),
      context_.node.lasting_ns(), static_cast<double>(context_.node.options.tick_ms) / 1000);
    if (count == 0)
      continue;
    step.claims.push_back({destination, static_cast<uint32_t>(count),
                           claim_duration_ns(*to->second), to->second->is_disabled});
    if (step.addition)
      step.addition->emplace(destination, to->second->keys);
    group.last_claim = ++last_claim_;
  }
}

void call_runner::take_step(const group_ptr& group) {
  messaging::call_step step{.reports = first_batch_of(group->reports, context_.node.options)};
  if (context_.peers.gate->level() >= feature_level::release_0_4)
    step.addition.emplace();
  size_t backlog_bytes = 0; // Answers must not pile up in memory.
  for (const auto& [continuation, report] : group->raw_reports)
    backlog_bytes += encoded_bytes(report);
  if (step.reports.size() == group->reports.size() && backlog_bytes < actor_message_bytes_max)
    add_claims(*group, step);
  if (step.reports.empty() && step.claims.empty() && step.restoration == 0)
    return;
  const auto proposed_ns = context_.node.lasting_ns();
  ask_replica(group, caucus::command{.payload = encode_own(commands::step_calls, step)},
              [this, group, proposed_ns, claims = step.claims, reported = std::ssize(step.reports),
               destinations = destinations_](const shared_bytes* bytes) {
                for (const auto& claim : claims)
                  throttles_.at(claim.destination).release(claim.count);
                if (bytes == nullptr)
                  return;
                group->reports.erase(group->reports.begin(), group->reports.begin() + reported);
                auto claimed = messaging::decode<messaging::claimed_calls>(bytes->view());
                group->waits_for_tick = reported == 0 && claimed.calls.empty();
                group->log_ahead_ns = claimed.now_ns - context_.node.lasting_ns();
                start_attempts(group, destinations, std::move(claimed), proposed_ns);
              });
}

void call_runner::start_attempts(const group_ptr& group,
                                 const outside::destination_map& destinations,
                                 messaging::claimed_calls claimed, int64_t proposed_ns) {
  const auto gauge = group->gauge.lock();
  const auto last_restored = gauge ? gauge->last_restored_call.load() : UINT64_MAX;
  for (auto& [id, progress, message] : claimed.calls) {
    const auto& to = destinations.at(message.name);
    outside::attempt facts{.destination = message.name,
                           .id = id,
                           .progress = progress,
                           .request = messaging::request_in(message),
                           .continuation = std::move(message.on_result.name),
                           .is_restored = id <= last_restored,
                           .claim_left_ns =
                             proposed_ns + claim_duration_ns(*to) - context_.node.lasting_ns()};
    if (claimed.addition && claimed.addition->contains(id))
      facts.doubt = std::move(claimed.addition->at(id));
    start_attempt({group, to, std::move(facts)});
  }
}

void call_runner::start_attempt(running_attempt next) {
  auto& [group, to, facts] = attempts_.emplace(++last_attempt_, std::move(next)).first->second;
  throttles_.at(facts.destination).note_start();
  ++group->running;
  const auto on_done = [self = caf::weak_actor_ptr{ctrl()},
                        number = last_attempt_](outside::http_answer answer) {
    if (const auto runner = caf::actor_cast<call_runner_actor>(self))
      caf::anon_send(runner, attempt_ended{number, std::move(answer)});
  };
  const auto wall_ms = context_.node.wall_clock_ms();
  const auto time_limit =
    outside::check_attempt(*to, facts, std::max<int64_t>(log_time(*group), wall_ms * 1'000'000));
  auto made =
    time_limit ? outside::make_request(*to, facts.request, wall_ms / 1000) : time_limit.reason();
  if (!made)
    return on_done({.problem = made.reason().what, .is_permanent = true});
  made->send_within = *time_limit;
  context_.node.network->client().send(*std::move(made), on_done);
}

void call_runner::end_attempt(attempt_ended& ended) {
  const auto [group, to, facts] = std::move(attempts_.extract(ended.number).mapped());
  --group->running;
  arm();
  throttles_.at(facts.destination).note_end(*to, ended.answer, context_.node.lasting_ns());
  auto report = outside::judge_attempt(*to, facts, std::move(ended.answer), log_time(*group));
  if (report.verdict == messaging::attempt_verdict::succeeded
      && (facts.reads_body() || facts.reads_head())) {
    group->raw_reports.emplace_back(facts.continuation, std::move(report));
    return;
  }
  if (report.verdict == messaging::attempt_verdict::retry && now_ns() >= next_warning_ns_) {
    next_warning_ns_ = now_ns() + call_warning_interval_ns;
    context_.node.log().warning("event=call_failing destination=" + report.destination
                                + " reason=\"" + report.reason
                                + R"(" action="see caucus destinations")");
  }
  group->reports.push_back(std::move(report));
}

} // namespace caucus::cluster
