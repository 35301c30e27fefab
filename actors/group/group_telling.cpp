// A third part of group_replica: what it tells those who listen.

#include "actors/group/group_replica.hpp"
#include "membership/quorum.hpp"

#include <algorithm>

namespace caucus {

namespace {

bool has_majority_without(const membership::configuration& members, const auto& is_absent) {
  using membership::vote;
  return membership::tally_votes(
           members, [&](node_id id) { return is_absent(id) ? vote::refused : vote::granted; })
         == membership::vote_result::won;
}

} // namespace

void group_replica::on_listener(const leader_listener& listener) {
  how_.room->give_question_back();
  if (!listeners_.insert(listener).second)
    return;
  monitor(listener);
  spelling::post(listener, how_.handle, published_);
}

void group_replica::note_lack() {
  using enum unready_groups::lack;
  report_facts();
  if (!is_shown())
    return;
  const auto has_majority = [this] {
    return has_majority_without(*members_,
                                [this](node_id id) { return peers_->lost.contains(id); });
  };
  const bool has_leader = reported_.facts.leader != node_id{};
  const bool leads = soft_.role == raft::role::leader;
  // A placed replica is an outsider only while it moves, and its callers go to other nodes.
  const auto outside = is_placed(how_.descriptor.generation) ? nothing : membership;
  // Until it votes, this node can't take the place of the next one that is stopped.
  const bool catches_up =
    !is_placed(how_.descriptor.generation)
    && (how_.core.is_newcomer() || members_->staging.contains(node_->options.id));
  reports_->unready.tell(how_.descriptor.name, fault_                             ? service
                                               : how_.core.describe().is_outsider ? outside
                                               : !has_leader                      ? leader
                                               : leads && !has_majority()         ? majority
                                               : catches_up                       ? state
                                                                                  : nothing);
}

bool group_replica::awaits_leader(const raft::core_standing& core) const {
  if (soft_.leader == node_id{})
    return how_.core.needs_ticks(); // A removed replica gets no ticks, and waits for nothing.
  return !core.behind.empty() && !has_majority_without(*members_, [&](node_id id) {
    return std::ranges::count(core.behind, id) + std::ranges::count(core.silent, id) != 0;
  });
}

void group_replica::report_facts() {
  if (fault_)
    return;
  auto core = how_.core.standing(reported_.due);
  reported_.note_commit(core.commit, waited_ns_, how_.core.is_asleep());
  // A machine is spawned, and loads its snapshot, only when it has something to do.
  const auto executed = machine_ ? snapshots_.applied : handed_out_;
  replica_facts now{.generation = how_.descriptor.generation,
                    .term = soft_.term.value(),
                    .leader = soft_.leader,
                    .configuration = core.configuration_id.value(),
                    .members = members_,
                    .is_open = true,
                    .has_entries = core.last != index_t{},
                    .has_vote = !how_.core.is_newcomer(),
                    .has_state = !how_.core.lacks_state(),
                    .is_replaying = executed < reported_.replay_end,
                    .is_configuration_committed = core.configuration_id <= core.commit};
  needs_report_ = now.is_replaying || !core.behind.empty();
  if (reported_.follow_election(soft_.term, awaits_leader(core), node_->options.election_ticks)) {
    now.term = reported_.facts.term;
    now.leader = reported_.facts.leader;
    core.silent = reported_.facts.get_troubles().silent;
    core.behind = reported_.facts.get_troubles().behind;
    needs_report_ = true;
  }
  gauge_->has_replayed.store(!how_.loaded
                               && executed >= std::min(how_.recovered_last.index, core.last),
                             std::memory_order_relaxed);
  if (!core.silent.empty() || !core.behind.empty() || difference_)
    now.troubles = std::make_shared<const replica_facts::trouble>(
      replica_facts::trouble{.fault = {.text = difference_ ? *difference_ : ""},
                             .silent = std::move(core.silent),
                             .behind = std::move(core.behind)});
  if (now == reported_.facts)
    return;
  reported_.facts = now;
  reports_->replicas.set(how_.descriptor.name, std::move(now));
}

void group_replica::note_lag() {
  const auto greatest = how_.core.greatest_lag();
  if (greatest)
    gauge_->last_one.store(greatest->first.value(), std::memory_order_release);
  gauge_->lag.store(greatest ? greatest->second : 0, std::memory_order_release);
}

void group_replica::publish(term_t term, node_id leader) {
  note_lack();
  if (term.value() == published_.term && leader.value() == published_.leader)
    return;
  published_.term = term.value();
  published_.leader = leader.value();
  if (is_shown())
    reports_->on_leaders.tell("group=" + published_.group
                                + " node=" + std::to_string(node_->options.id.value())
                                + " event=leader_changed term=" + std::to_string(published_.term)
                                + " leader=" + std::to_string(published_.leader),
                              waited_ns_, node_->log());
  for (auto& listener : listeners_)
    spelling::post(listener, how_.handle, published_);
}

void group_replica::on_events_wanted(const group_listener& listener) {
  how_.room->give_question_back();
  if (!events_.add(listener))
    return;
  monitor(listener);
  tell_events();
}

void group_replica::on_commands_wanted(const command_listener& listener) {
  how_.room->give_question_back();
  if (!fault_)
    send(machine(), machine_listen{listener});
}

void group_replica::tell_events(bool with_commits) {
  if (events_.is_empty())
    return;
  const auto core = how_.core.describe();
  group_changed now{.group = how_.descriptor.name,
                    .node = core.self.value(),
                    .role = fault_ ? "quarantined" : std::string{to_string(core.role)},
                    .term = core.term.value(),
                    .leader = fault_ ? 0 : core.leader.value(),
                    .configuration = core.configuration_id.value(),
                    .voters = {},
                    .commit = core.commit.value(),
                    .snapshot = snapshots_.newest().index.value(),
                    .fault = fault_ ? to_string(*fault_) : ""};
  for (const auto voter : core.members->voters)
    now.voters.push_back(voter.value());
  for (const auto& listener : events_.take_due(now, with_commits)) {
    const auto heard = [this, who = listener.address()] {
      events_.has_heard(who);
      tell_events(); // It may be news again.
    };
    request(listener, caf::infinite, now).then(heard, [heard](const caf::error&) { heard(); });
  }
}

} // namespace caucus
