// Another part of session_queue: the calls that wait for their actor (ADR 0080).
//
// A shard defers each call for an actor as long as its sender hasn't heard of an earlier deferral.
// So a deferred call keeps its slot until no later one for its actor can still be executed.

#include "actors/call/envelope.hpp"
#include "caucus/session_queue.hpp"

#include <ranges>

namespace caucus {

namespace {

constexpr std::chrono::milliseconds longest_deferral_pause{160};

/// Empty for Caucus's own commands.
std::string_view actor_of_call(const shared_bytes& payload) {
  const auto call = call_envelope::parse(payload.view());
  return call ? call->actor.value_or("") : "";
}

} // namespace

void session_queue::add(operation what) {
  const auto waiting =
    waiting_.empty() ? waiting_.end() : waiting_.find(actor_of_call(what.payload));
  if (waiting != waiting_.end())
    waiting->second.calls.push_back(std::move(what));
  else
    slots_.push_back({.what = std::move(what)});
}

bool session_queue::has_call_before(const shared_bytes& request, clock::time_point deadline) const {
  const auto actor = actor_of_call(request);
  const auto comes_before = [&](const operation& x) {
    return x.done && x.deadline <= deadline && actor_of_call(x.payload) == actor;
  };
  const auto waiting = waiting_.find(actor);
  return (waiting != waiting_.end() && std::ranges::any_of(waiting->second.calls, comes_before))
         || std::ranges::any_of(slots_, comes_before, &slot::what);
}

void session_queue::defer(slot& x, const outcome& told) {
  x.attempt = 0;
  x.may_be_executed = false;
  x.is_deferred = true;
  x.obstacle = {told.reason, told.detail};
  auto& waiting = waiting_[std::string{actor_of_call(x.what.payload)}];
  waiting.reason = x.obstacle;
  waiting.look_at = {};
  if (is_expired_)
    leave_session();
}

void session_queue::take_out_of_slots(std::string_view actor, waiting_calls& into) {
  bool runs_behind = false;
  for (auto& x : slots_ | std::views::reverse) {
    const bool runs = may_run(x);
    if (!x.is_settled && actor_of_call(x.what.payload) == actor) {
      if (x.what.done)
        into.calls.push_front(std::exchange(x.what, {}));
      x.what.payload = filler_;
      x.is_settled = x.is_deferred;
      x.is_dropped = !x.is_deferred && !runs_behind;
    }
    runs_behind |= runs;
  }
  std::erase_if(slots_, [](const slot& x) { return x.is_dropped; });
  forget_settled_front();
}

bool session_queue::advance(std::string_view actor, waiting_calls& waiting, clock::time_point now) {
  bool has_slot = false;
  bool has_deferred = false;
  bool may_execute = false;
  for (const auto& x : slots_)
    if (!x.is_settled && actor_of_call(x.what.payload) == actor) {
      has_slot = true;
      has_deferred |= x.is_deferred;
      may_execute |= x.attempt != 0 || x.may_be_executed;
    }
  waiting.look_at = now + retry_after_;
  if (has_deferred && !may_execute) {
    take_out_of_slots(actor, waiting);
    waiting.is_probing = false;
    waiting.pause =
      std::clamp<clock::duration>(2 * waiting.pause, retry_after_,
                                  std::max<clock::duration>(retry_after_, longest_deferral_pause));
    waiting.look_at = now + waiting.pause;
  }
  if (has_slot)
    return true;
  const bool has_passed = std::exchange(waiting.is_probing, true) || waiting.calls.empty();
  for (auto count = has_passed ? waiting.calls.size() : 1; count > 0; --count) {
    slots_.push_back({.what = std::move(waiting.calls.front()), .obstacle = waiting.reason});
    waiting.calls.pop_front();
  }
  return !has_passed;
}

void session_queue::advance_waiting(clock::time_point now) {
  for (auto next = waiting_.begin(); next != waiting_.end();)
    next = next->second.look_at > now || advance(next->first, next->second, now)
             ? std::next(next)
             : waiting_.erase(next);
}

void session_queue::expire_waiting(clock::time_point now) {
  for (auto& [actor, waiting] : waiting_) {
    std::vector<operation> late;
    for (auto& x : waiting.calls)
      if (x.deadline <= now)
        late.push_back(std::exchange(x, {}));
    std::erase_if(waiting.calls, [](const operation& x) { return !x.done; });
    for (const auto& x : late)
      x.done({.kind = answer::kind::rejected,
              .code = waiting.reason.code,
              .reason = waiting.reason.what});
  }
}

} // namespace caucus
