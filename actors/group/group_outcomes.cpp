// Another part of group_replica: a shard's leader has its machine run each command, and appends the
// outcome in its place (ADR 0079).

#include "actors/group/group_replica.hpp"
#include "actors/group/machine_host.hpp"
#include "actors/outcomes/crash_watch.hpp"
#include "persistence/records/compressed_command.hpp"

namespace caucus {

namespace {

raft::command sessionless(shared_bytes payload) {
  return {raft::entry_kind::command, {}, {}, {}, std::move(payload)};
}

} // namespace

bool group_replica::logs_outcomes() {
  if (leading_ && !leading_->logs_outcomes)
    leading_->logs_outcomes = peers_->gate->level() >= feature_level::release_0_4
                              || (host_ != nullptr && host_->has_changed_over());
  return leading_ && leading_->logs_outcomes;
}

bool group_replica::run_first(request_id request, node_id asker, raft::command& body) {
  // The core refuses or forwards the others.
  if (fault_ || !raft::is_command(body.kind) || !logs_outcomes()
      || how_.core.refusal_of(body) != errc::none)
    return false;
  auto& leading = *leading_;
  const command_origin origin{request, asker, raft::entry::cost_of(body.payload.size())};
  if (leading.bytes_with_host >= node_->options.uncommitted_bytes_max) {
    refuse_for_now(origin);
    return true;
  }
  follow_leadership();
  leading.bytes_with_host += origin.cost;
  leading.commands.push_back({origin, std::move(body)});
  refresh_now();
  ++inputs_;
  return true;
}

void group_replica::follow_leadership() {
  if (const auto last = how_.core.last_led().value_or(raft::entry_id{});
      last.term != leading_->round.term)
    begin_round();
}

void group_replica::begin_round() {
  const auto last = how_.core.last_led().value_or(raft::entry_id{});
  leading_->round = {leading_->round.number + 1, last.term, last.index};
  leading_->has_new_round = true;
}

std::optional<leader_work> group_replica::take_leader_work() {
  if (!leading_ || fault_ || leading_->round.number == 0)
    return std::nullopt;
  follow_leadership();
  if (!std::exchange(leading_->has_new_round, false) && leading_->commands.empty())
    return std::nullopt;
  return leader_work{leading_->round, how_.core.time().at(now_),
                     std::exchange(leading_->commands, {})};
}

void group_replica::on_outcomes(group_outcomes& made) {
  // A fatal call may have damaged the memory of any actor.
  const bool is_crashing = outcomes::is_crashing();
  for (auto& x : *made.all) {
    leading_->bytes_with_host -= x.origin.cost;
    if (fault_)
      continue;
    follow_leadership();
    const bool is_current = x.entry && x.round == leading_->round.number;
    if (is_current && !is_crashing && how_.core.refusal_of({}) == errc::none) {
      for (auto& part : x.first_parts)
        append_outcome({}, sessionless(std::move(part)));
      append_outcome(x.origin, *std::move(x.entry));
      continue;
    }
    if (is_current) // The later outcomes of this round build on it.
      begin_round();
    refuse_for_now(x.origin);
  }
  refresh_now();
  ++inputs_;
}

void group_replica::append_outcome(const command_origin& origin, raft::command entry) {
  compress_if_large(entry);
  input_bytes_ += entry.payload.size();
  step(raft::propose_outcome{origin.request, origin.asker, std::move(entry)});
}

void group_replica::refuse_for_now(const command_origin& origin) {
  if (origin.request == request_id{})
    return;
  const auto refusal = how_.core.refusal_of({});
  const auto reason = refusal != errc::none ? refusal : errc::proposal_dropped;
  if (origin.asker == node_->options.id)
    return pending_.answer(origin.request, failed_outcome(reason));
  raft::forward_reply reply{.request = origin.request, .refused = reason, .leader = soft_.leader};
  send(peers_->sender, transport_send{how_.descriptor.group, {{origin.asker, std::move(reply)}}});
}

void group_replica::check_shard() {
  if (!leading_ || fault_)
    return;
  if (outcomes::is_crashing())
    return warn_of_fatal_call();
  if (host_ != nullptr)
    host_->look_for_late_handler(waited_ns_);
  report_crashes();
  // An idle shard changes over too, so that each later backup has its salt.
  if (leading_->bytes_with_host != 0 || holds_commands_ || how_.core.has_uncommitted()
      || (host_ != nullptr && host_->has_changed_over()))
    return;
  raft::command nothing{
    .session = {}, .sequence = {}, .lowest_unanswered = {}, .payload = encode_nothing()};
  run_first({}, node_->options.id, nothing);
}

void group_replica::report_crashes() {
  const auto& crashes = storage_->crashes;
  if (!leading_ || !crashes || crashes->is_empty() || soft_.leader == node_id{}
      || (leading_->crashes_reported_in == soft_.term
          && waited_ns_ < leading_->next_crash_report_ns)
      || !logs_outcomes())
    return;
  leading_->crashes_reported_in = soft_.term;
  leading_->next_crash_report_ns = waited_ns_ + node_->election_timeout_ns();
  for (const auto& report : crashes->unreported(how_.descriptor.name))
    propose(sessionless(encode_own(commands::report_crash, report)),
            {.who = {}, .deadline_ns = deadline_after(0)});
}

void group_replica::warn_of_fatal_call() {
  const auto fatal = outcomes::fatal_call();
  if (!fatal || fatal->group != how_.descriptor.name)
    return;
  for (const auto peer : members_->members())
    warn_of_crash(peer, *fatal);
  outcomes::note_peers_warned();
}

void group_replica::warn_of_crashes(node_id peer) {
  if (const auto& crashes = storage_->crashes; crashes && !crashes->is_empty())
    for (const auto& report : crashes->unreported(how_.descriptor.name))
      warn_of_crash(peer, report);
}

void group_replica::warn_of_crash(node_id peer, const outcomes::crash_report& report) {
  if (peer == node_->options.id || !members_->is_member(peer) || !logs_outcomes())
    return;
  raft::forward_proposal warning{{}, sessionless(encode_own(commands::report_crash, report))};
  send(peers_->sender, transport_send{how_.descriptor.group, {{peer, std::move(warning)}}});
}

void group_replica::heed_crash(const raft::command& forwarded) {
  if (leading_ && storage_->crashes && is_own(forwarded.payload, commands::report_crash))
    if (auto report = try_body_of<outcomes::crash_report>(forwarded.payload.view()))
      storage_->crashes->adopt(*std::move(report));
}

} // namespace caucus
