// The requests to group_replica that aren't commands: queries, and what operators ask for.

#include "actors/group/group_handle.hpp"
#include "actors/group/group_replica.hpp"
#include "actors/workers/thrown.hpp"

namespace caucus {

namespace {

/// No caller means to wait longer; more would overflow the clock.
constexpr uint64_t timeout_ms_max = uint64_t{366} * 24 * 3600 * 1000;

raft::consistency to_core(freshness how) {
  switch (how) {
    case freshness::lease: return raft::consistency::lease;
    case freshness::stale: return raft::consistency::stale;
    case freshness::linearizable: break;
  }
  return raft::consistency::linearizable; // Also what a newer client may have meant.
}

result<membership::member_change> to_core(const member_change& asked) {
  using kind = enum membership::member_change::kind;
  membership::member_change change{.node = node_id{asked.node}};
  switch (asked.kind) {
    case member_change_kind::add:
    case member_change_kind::promote: change.kind = kind::make_staging; break;
    case member_change_kind::add_learner:
    case member_change_kind::demote: change.kind = kind::make_learner; break;
    case member_change_kind::remove: change.kind = kind::remove; break;
    case member_change_kind::update: change.kind = kind::update; break;
  }
  if (!asked.address.empty()) {
    auto address = parse_endpoint(asked.address);
    if (!address)
      return address.reason();
    change.address = *std::move(address);
  }
  return change;
}

std::string role_of(const membership::configuration& members, node_id id) {
  if (members.voters.contains(id))
    return "voter";
  if (members.outgoing.contains(id))
    return "leaving"; // Votes until the joint phase ends.
  return members.staging.contains(id) ? "staging" : "learner";
}

} // namespace

int64_t group_replica::deadline_after(uint64_t timeout_ms) const {
  auto patience = timeout_ms ? timeout_ms : node_->options.proposal_timeout_ms;
  return waited_ns_ + static_cast<int64_t>(std::min(patience, timeout_ms_max)) * 1'000'000;
}

void group_replica::on_open_session(const open_session& asked) {
  const auto& options = node_->options;
  const auto patience = asked.timeout_ms ? asked.timeout_ms : options.session_timeout_ms;
  auto& element = *current_mailbox_element();
  const auto asker = element.sender;
  auto reply = reply_address::of(element, how_.handle);
  caller who{std::make_shared<opening_answer>(std::move(reply), sessions_), 0, asker, how_.room,
             admission::overhead_bytes};
  refresh_now();
  if (auto full = fault_ ? std::nullopt : sessions_->refuse(how_.core.time().at(now_))) {
    who.answer(*std::move(full));
    return;
  }
  const auto timeout_ns = static_cast<int64_t>(std::min(patience, timeout_ms_max)) * 1'000'000;
  propose_session_command(
    {},
    raft::open_session{.timeout_ns = timeout_ns,
                       .sessions_max = static_cast<uint32_t>(sessions_->max())},
    std::move(who));
}

void group_replica::on_close_session(const close_session& asked) {
  propose_session_command(session_id{asked.session}, raft::close_session{}, single_caller(0));
}

void group_replica::propose_session_command(session_id session, const raft::session_command& what,
                                            caller who) {
  refresh_now();
  propose({raft::entry_kind::session, session, {}, {}, raft::encode(what)},
          {std::move(who), deadline_after(0)});
}

void group_replica::on_query(query& asked) {
  std::vector<question> one;
  auto who = single_caller(asked.payload.size());
  one.push_back({std::move(asked.payload), std::move(who)});
  ask(std::move(one), asked.how, asked.at_least, asked.timeout_ms);
}

void group_replica::on_query_batch(query_batch& asked) {
  auto& element = *current_mailbox_element();
  const auto asker = element.sender;
  auto reply = reply_address::of(element, how_.handle);
  if (asked.payloads.empty()) {
    reply.deliver(std::vector<outcome>{});
    return;
  }
  const auto answer = std::make_shared<batch_answer>(std::move(reply), asked.payloads.size());
  std::vector<question> all;
  all.reserve(asked.payloads.size());
  for (auto& payload : asked.payloads) {
    caller who{answer, all.size(), asker, how_.room, payload.size() + admission::overhead_bytes};
    all.push_back({std::move(payload), std::move(who)});
  }
  ask(std::move(all), asked.how, asked.at_least, asked.timeout_ms);
}

void group_replica::ask(std::vector<question> all, freshness how, uint64_t at_least,
                        uint64_t timeout_ms) {
  refresh_now();
  pending_queries::query asked{std::move(all), deadline_after(timeout_ms)};
  if (const auto refused = refusal()) {
    asked.refuse(*refused);
    return;
  }
  const auto request = queries_.add(std::move(asked));
  if (how == freshness::stale && at_least > 0) { // Nobody else has to be asked.
    queries_.set_ready(request, index_t{at_least});
    answer_queries();
    note_needs();
    return;
  }
  step(raft::read{request, to_core(how)});
}

void group_replica::on_change_members(const change_members& asked) {
  auto who = single_caller(0);
  membership::change_request change;
  if (asked.expected_configuration)
    change.expected_id = index_t{*asked.expected_configuration};
  for (auto& one : asked.changes) {
    auto translated = to_core(one);
    if (!translated) {
      who.answer(failed_outcome(errc::invalid_change, "node " + std::to_string(one.node) + ": "
                                                        + translated.reason().what));
      return;
    }
    change.changes.push_back(*std::move(translated));
  }
  if (!has_checked_last_copy(change))
    return who.answer(
      failed_outcome(errc::change_in_flight,
                     "the last voter must first lead the group, and write a snapshot file"));
  refresh_now();
  if (auto request = admit({std::move(who), deadline_after(asked.timeout_ms)}))
    ask_awake(raft::propose_change{*request, std::move(change)});
}

void group_replica::on_members(members_request) {
  how_.room->give_question_back();
  auto reply = reply_address::of(*current_mailbox_element(), how_.handle);
  reply.deliver(tell_members());
}

group_members group_replica::tell_members() const {
  auto core = how_.core.describe();
  group_members told{.node = core.self.value(),
                     .term = core.term.value(),
                     .is_member = !core.is_outsider && core.members->is_member(core.self),
                     .is_leader = core.role == raft::role::leader && !fault_,
                     .fault = fault_ ? to_string(*fault_) : "",
                     .configuration = core.configuration_id.value(),
                     .is_joint = core.members->is_joint(),
                     .leader = fault_ ? 0 : core.leader.value()};
  for (auto id : core.members->members()) {
    member_info one{.node = id.value(), .role = role_of(*core.members, id)};
    if (auto address = core.members->addresses.find(id); address != core.members->addresses.end())
      one.address = to_string(address->second);
    if (id == core.self && told.is_leader) {
      one.match = core.persisted.value();
      one.is_active = true;
    }
    for (auto& peer : core.peers)
      if (peer.id == id) {
        one.match = peer.match.value();
        one.is_active = peer.answered_lately;
      }
    told.members.push_back(std::move(one));
  }
  return told;
}

group_status group_replica::tell_status() const {
  auto core = how_.core.describe();
  group_status told{.group = how_.descriptor.name,
                    .node = core.self.value(),
                    .role = core.is_outsider ? "outsider" : std::string{to_string(core.role)},
                    .term = core.term.value(),
                    .leader = core.leader.value(),
                    .commit = core.commit.value(),
                    .applied = core.applied.value(),
                    .persisted = core.persisted.value(),
                    .last = core.last.value(),
                    .snapshot = snapshots_.newest().index.value(),
                    .fault = describe_wait(),
                    .transfers = storage_->transfers.of(how_.descriptor.group)};
  if (fault_) {
    told.role = "quarantined";
    told.leader = 0;
    told.fault = with_remedy(to_string(*fault_));
  }
  return told;
}

void group_replica::on_status() {
  guarded([&] {
    if (!fault_)
      machine(); // The application's code makes it, perhaps only now.
  });
  auto status = tell_status();
  auto reply = reply_address::of(*current_mailbox_element(), how_.handle);
  if (fault_) {
    how_.room->give_question_back();
    reply.deliver(std::move(status));
    return;
  }
  send(machine_, machine_status{std::make_shared<pending_status>(std::move(status),
                                                                 std::move(reply), how_.room)});
}

void group_replica::leave_word() {
  try {
    static_cast<group_handle*>(how_.handle->get())->remember(tell_status(), tell_members());
  } catch (...) { // Whatever ended it may have broken that, too.
    node_->log().warning("group=" + how_.descriptor.name + " event=state_unknown reason=\""
                         + describe_thrown() + "\"");
  }
}

void group_replica::answer_queries() {
  if (healing_ != healing::none)
    return;
  if (auto due = queries_.take_due(handed_out_); !due.empty())
    send(machine(), machine_query{std::make_shared<std::vector<question>>(std::move(due))});
}

} // namespace caucus
