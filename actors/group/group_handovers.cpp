// Requests to group_replica for another leader: the leader's own, and those of other nodes.

#include "actors/group/group_replica.hpp"

#include <caf/send.hpp>

namespace caucus {

void group_replica::on_transfer(const transfer_leadership& asked) {
  const auto core = how_.core.describe();
  if (core.leader != node_id{} && asked.target == core.leader.value() && !fault_) {
    single_caller(0).answer({.kind = outcome_kind::committed,
                             .term = core.term.value(),
                             .leader = core.leader.value(),
                             .detail = core.leader == core.self
                                         ? "this node is the leader already"
                                         : "that node is the leader already"});
    return;
  }
  refresh_now();
  const node_id target{asked.target};
  const auto deadline_ns = deadline_after(asked.timeout_ms);
  if (auto request = admit({single_caller(0), deadline_ns})) {
    if (core.role == raft::role::leader)
      step(raft::transfer{*request, target});
    else
      pass_to_leader(*request, {target, false, core.term, core.leader, deadline_ns});
  }
}

void group_replica::on_step_down(const step_down& asked) {
  refresh_now();
  const auto core = how_.core.describe();
  const auto deadline_ns = deadline_after(asked.timeout_ms);
  if (auto request = admit({single_caller(0), deadline_ns})) {
    if (core.role == raft::role::leader)
      step(raft::step_down{*request});
    else
      pass_to_leader(*request, {{}, true, core.term, core.leader, deadline_ns});
  }
}

void group_replica::pass_to_leader(request_id request, const passed_handover& wish) {
  passed_on_.emplace(request, wish);
  step(raft::propose_change{request, wish.to_request()});
}

bool group_replica::take_passed_on(node_id from, const raft::forward_proposal& x) {
  const auto wish = passed_handover::read(x.body);
  if (!wish || fault_ || how_.core.describe().role != raft::role::leader)
    return false; // The core refuses it.
  const auto answer =
    std::make_shared<passed_answer>(peers_->sender, how_.descriptor.group, from, x.request);
  if (!how_.room->take(1, admission::overhead_bytes)) {
    answer->set(0, failed_outcome(errc::proposal_dropped), nullptr);
    return true;
  }
  caller who{answer, 0, nullptr, how_.room, admission::overhead_bytes};
  refresh_now();
  const auto request = admit({std::move(who), deadline_after(0)});
  if (request && wish->is_step_down)
    step(raft::step_down{*request});
  else if (request)
    step(raft::transfer{*request, wish->target});
  return true;
}

bool group_replica::waits_for_leader(request_id request, outcome& refused) {
  const auto found = passed_on_.find(request);
  if (found == passed_on_.end())
    return false;
  if (refused.reason == errc::leadership_lost) // As it should be, if another leads soon.
    return true;
  passed_on_.erase(found);
  switch (refused.reason) {
    case errc::change_too_early:
    case errc::change_in_flight:
    case errc::configuration_mismatch:
    case errc::invalid_change:
      refused = failed_outcome(errc::not_leader);
      refused.leader = soft_.leader.value();
      break;
    case errc::transfer_failed:
      if (legacy_words::may_transfer_still_happen(refused.detail))
        refused = failed_outcome(errc::timeout, refused.detail);
      break;
    default: break;
  }
  return false;
}

void group_replica::settle_passed_on() {
  for (auto next = passed_on_.begin(); next != passed_on_.end();) {
    const auto& [request, wish] = *next;
    const auto is_done = wish.judge(soft_.term, soft_.leader);
    if (is_done)
      pending_.answer(request, *is_done ? outcome{.kind = outcome_kind::committed,
                                                  .term = soft_.term.value(),
                                                  .leader = soft_.leader.value()}
                                        : failed_outcome(errc::transfer_failed));
    if (is_done || wish.deadline_ns <= waited_ns_) // By then its caller has an answer.
      next = passed_on_.erase(next);
    else
      ++next;
  }
}

} // namespace caucus
