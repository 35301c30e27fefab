#include "actors/cluster/calls/request_router.hpp"

#include "actors/cluster/calls/local_shortcut.hpp"
#include "actors/cluster/rules/group_health.hpp"
#include "actors/cluster/rules/route_rules.hpp"
#include "actors/replicated/subscriptions/subscription_hub.hpp"

namespace caucus::cluster {

namespace {

/// A client has four at a time; older ones have expired.
constexpr size_t sessions_kept = 8;
constexpr size_t held_requests_max = 65536;
constexpr std::chrono::milliseconds failure_delay{20};
/// After this node's replica has been silent, a route avoids it for so many election timeouts.
constexpr int64_t timeouts_until_return = 30;

/// Notes in the route what the answer says, and makes the answer fit for the caller.
/// @returns whether the replica has failed.
bool digest(route& by, result<call_answer>& answer) {
  if (!answer) {
    auto why = answer.reason();
    hide_local(why.code);
    answer = why;
    return true;
  }
  bool has_failed = false;
  if (auto* all = std::get_if<std::vector<outcome>>(&*answer)) {
    for (auto& x : *all)
      has_failed |= hide_local(x.reason);
  } else if (auto* one = std::get_if<outcome>(&*answer)) {
    has_failed = hide_local(one->reason);
    if (by.is_internal && one->leader != 0)
      by.replica.follow_leader(one->leader);
    if (one->session != 0 && !by.messages.empty())
      by.sessions.push_back(one->session);
    if (by.sessions.size() > sessions_kept)
      by.sessions.erase(by.sessions.begin());
  } else if (auto* kinds = std::get_if<handler_kinds>(&*answer)) {
    kinds->generation = is_placed(by.incarnation) ? by.incarnation : 0;
    const auto objection = objection_to(*kinds, by.messages);
    has_failed = !objection.empty();
    if (has_failed)
      answer = error{errc::invalid_proposal, objection};
  } else if (const auto* members = std::get_if<committed_members>(&*answer)) {
    has_failed = members->now.leader == 0 || !(members->now.is_member || members->now.is_leader);
    if (!has_failed)
      by.replica.follow_leader(members->now.leader);
  }
  return has_failed;
}

} // namespace

request_router::behavior_type request_router::make_behavior() {
  return {[this](routed_request& x) -> replies<call_answer> {
            forward(std::move(x), responder<call_answer>());
            return later<call_answer>();
          },
          [this](const route_closed& x) {
            for (const auto session : std::exchange(x.by->sessions, {}))
              forward({x.by, close_session{session}}, [](const auto&) {});
          },
          [this](shortcut_used& x) {
            if (used_shortcuts_.empty())
              send(this, cluster_tick{});
            used_shortcuts_.push_back(std::move(x.shortcut));
          },
          [this](cluster_tick) { expire_shortcuts(); },
          [this](const catalog_changed& x) { release(x); },
          [this](const wake_up&) { on_wake_up(); }};
}

void request_router::on_exit() {
  held_.clear();
  failures_.clear();
  for (const auto& shortcut : std::exchange(used_shortcuts_, {}))
    local_shortcut::of(shortcut).stop("the node has stopped");
}

void request_router::forward(routed_request x, callback<call_answer> on_done) {
  auto& by = *x.by;
  if (by.shortcut)
    note_shortcut_failure(by);
  const auto group = context_.copy->find(by.name);
  const bool is_reachable =
    by.is_internal && group && group->incarnation() == by.incarnation && !group->places.empty();
  if (!is_reachable)
    if (auto usable = check_usable(*context_.copy->all(), by.name, group.get(), by.incarnation);
        !usable)
      return on_done(usable.reason());
  if (by.has_seen_recovery)
    return on_done(refusal_after_recovery(by.name));
  // A founder may begin empty until the mark is set. So nothing is acknowledged before.
  if (group->history.phase != group_phase::running && std::holds_alternative<command_batch>(x.what))
    return hold(std::move(x), std::move(on_done));
  const auto to = by.replica.choose(*group, context_.self(),
                                    [this](uint64_t id) { return is_alive(context_.peers, id); });
  by.timeout_ns = std::max(by.timeout_ns, context_.timeouts_ns(by.is_internal ? 3 : 1));
  const bool has_commands = !by.is_internal && std::holds_alternative<command_batch>(x.what);
  const auto* queries = std::get_if<query_batch>(&x.what);
  const auto wait_ns =
    static_cast<int64_t>(queries != nullptr ? long_poll_ms(*queries) : 0) * 1'000'000;
  ask<call_answer>(
    context_.rpc,
    rpc_request{to, {by.name, group->generation, std::move(x.what)}, by.timeout_ns + wait_ns},
    [this, kept = x.by, group, to, has_commands,
     on_done = std::move(on_done)](result<call_answer> answer) {
      if (auto* all =
            has_commands && answer ? std::get_if<std::vector<outcome>>(&*answer) : nullptr)
        for (auto& one : *all)
          kept->has_seen_recovery |= hide_recovered(kept->epoch, one);
      if (kept->has_seen_recovery && kept->shortcut)
        local_shortcut::of(kept->shortcut).stop("the group was recovered meanwhile");
      on_answer(*kept, group, to, std::move(answer), on_done);
    });
}

void request_router::hold(routed_request x, callback<call_answer> on_done) {
  if (held_.size() >= held_requests_max)
    return on_done(error{errc::proposal_dropped, "too many commands wait for new groups"});
  auto group = x.by->name;
  held_.emplace(std::move(group),
                held_request{std::move(x), std::move(on_done), now_ns() + context_.timeouts_ns(1)});
  arm();
}

void request_router::release(const catalog_changed& x) {
  std::vector<held_request> due;
  const auto take = [&](auto first, auto end) {
    for (; first != end; first = held_.erase(first))
      due.push_back(std::move(first->second));
  };
  if (x.is_everything)
    take(held_.begin(), held_.end());
  for (const auto& group : x.groups)
    take(held_.lower_bound(group), held_.upper_bound(group));
  for (auto& held : due)
    forward(std::move(held.request), std::move(held.on_done));
}

void request_router::on_answer(route& by, const catalog_copy::group_ptr& group, uint64_t from,
                               result<call_answer> answer, const callback<call_answer>& on_done) {
  if (!answer && answer.reason().code == errc::timeout)
    note_timeout(by, from);
  if (!digest(by, answer)) {
    by.replica.on_success();
    by.timeout_ns -= by.timeout_ns / 8;
    const auto* outcomes = std::get_if<std::vector<outcome>>(&*answer);
    if (by.shortcut && outcomes != nullptr && !outcomes->empty() && from == by.replica.current()) {
      if (from == context_.self())
        open_shortcut(by, group);
      else
        consider_return(by, outcomes->back().index);
    }
    return on_done(std::move(answer));
  }
  by.replica.on_failure(from);
  if (from == context_.self() && !answer && answer.reason().code == errc::invalid_proposal)
    by.replica.postpone_return(INT64_MAX); // This program lacks the route's messages.
  failures_.emplace_back(on_done, std::move(answer));
  arm();
}

void request_router::note_timeout(route& by, uint64_t of) {
  if (of != by.replica.current())
    return;
  by.timeout_ns = std::min(
    2 * by.timeout_ns, static_cast<int64_t>(context_.node.options.proposal_timeout_ms) * 1'000'000);
  if (of == context_.self())
    by.replica.postpone_return(now_ns() + context_.timeouts_ns(timeouts_until_return));
}

void request_router::open_shortcut(route& by, const catalog_copy::group_ptr& group) {
  if (by.has_seen_recovery || group->history.phase != group_phase::running)
    return;
  const auto replica = context_.host.find_replica(by.name, group->generation).typed;
  local_shortcut::of(by.shortcut)
    .open({caf::actor_cast<caf::weak_actor_ptr>(replica), group, by.epoch,
           std::max(by.timeout_ns, context_.timeouts_ns(1))});
}

void request_router::note_shortcut_failure(route& by) {
  using enum local_shortcut::failure;
  const auto failure = local_shortcut::of(by.shortcut).take_failure();
  by.has_seen_recovery |= failure == recovery;
  if (failure == timeout)
    note_timeout(by, context_.self());
  if (failure != none)
    by.replica.on_failure(context_.self());
}

void request_router::consider_return(route& by, uint64_t answered_index) {
  by.replica.consider_return(answered_index, now_ns(), context_.timeouts_ns(1) / 2, [&] {
    const auto own = context_.reports.board.find(by.name);
    const bool can_serve = own && !own->has_failed && !own->lacks_state
                           && is_alive(context_.peers, own->leader)
                           && context_.storage.room.takes_entries();
    return can_serve ? own->applied.load() : 0;
  });
}

void request_router::expire_shortcuts() {
  std::erase_if(used_shortcuts_,
                [now = now_ns()](const auto& x) { return !local_shortcut::of(x).expire(now); });
  if (!used_shortcuts_.empty())
    delayed_send(this, std::chrono::milliseconds{context_.node.options.tick_ms}, cluster_tick{});
}

void request_router::arm() {
  if (!std::exchange(is_armed_, true))
    delayed_send(this, failure_delay, wake_up{});
}

void request_router::on_wake_up() {
  is_armed_ = false;
  for (auto& [on_done, answer] : std::exchange(failures_, {}))
    on_done(std::move(answer));
  std::erase_if(held_, [now = now_ns()](const auto& x) {
    if (x.second.deadline_ns > now)
      return false;
    x.second.on_done(error{errc::no_leader, "group '" + x.first
                                              + "' hasn't begun yet: it needs a majority of its "
                                                "nodes, and of the catalog's voters"});
    return true;
  });
  if (!held_.empty())
    arm();
}

} // namespace caucus::cluster
