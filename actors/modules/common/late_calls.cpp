#include "actors/modules/common/late_calls.hpp"

namespace caucus::modules {

namespace {

constexpr int64_t late_second_ns = 1'000'000'000;
/// A caller repeats its call sooner. Other commands wait so long, because they would void the
/// result.
constexpr int64_t reservation_ns = late_second_ns;
/// A client's result has the time of its run, so a much later call mustn't get it.
constexpr int64_t client_result_lifetime_ns = 2 * late_second_ns;
constexpr int64_t late_lifetime_ns = 60 * late_second_ns;

bool is_same_call(const late_calls::call& late, const invocation& x) {
  return late.actor == x.actor && late.row == x.row && late.arguments == x.arguments
         && late.visitor == x.visitor;
}

bool is_reserved(const late_calls::call& late, int64_t now_ns) {
  return late.is_from_outside && now_ns - reservation_ns < late.ready_ns;
}

} // namespace

int64_t late_calls::expire() {
  if (is_empty())
    return 0;
  const auto now_ns = watch.connected().now_ns();
  calls_.remove_if([now_ns](const call_ptr& x) {
    return now_ns
             - (x->is_in_draft && !x->is_from_outside ? late_lifetime_ns
                                                      : client_result_lifetime_ns)
           > x->ready_ns;
  });
  std::erase_if(slow_, [now_ns](const auto& x) { return now_ns - late_lifetime_ns > x.second; });
  is_empty_ = calls_.empty() && slow_.empty();
  return now_ns;
}

bool late_calls::knows(std::string_view actor) const {
  const auto slow = slow_.lower_bound({std::string{actor}, nullptr});
  return (slow != slow_.end() && slow->first.first == actor)
         || std::ranges::any_of(
           calls_, [&](const call_ptr& x) { return x->is_in_draft && x->actor == actor; });
}

std::optional<handler_result> late_calls::take_result(const handler_input& x) {
  const std::lock_guard guard{watch.mutex};
  const auto now_ns = expire();
  // So that no other run can void the result of a slow one.
  if (x.call.shares_command && knows(x.call.actor))
    throw call_deferred{wait_cause::slow_handler, "one of its handlers is slow"};
  const call* obstacle = nullptr;
  for (auto next = calls_.begin(); next != calls_.end(); ++next) {
    auto& late = **next;
    if (late.actor != x.call.actor || late.is_in_draft != x.is_in_draft)
      continue;
    if (late.ready_ns > now_ns) {
      obstacle = x.is_in_draft || late.row == x.call.row ? &late : obstacle;
    } else if (!is_same_call(late, x.call) || late.terms != x.terms) {
      obstacle = x.call.row->is_command && is_reserved(late, now_ns) ? &late : obstacle;
    } else if (!x.is_in_draft && (late.stored == x.stored || late.now.index >= watch.query_floor)) {
      if (late.stored != x.stored)
        watch.late_index = late.now.index;
      return late.result;
    } else if (x.is_in_draft && late.stored == x.stored && late.history == watch.history) {
      if (!x.call.row->is_command) // A rule is checked at each repetition.
        return late.result;
      auto taken = std::move(late.result);
      calls_.erase(next);
      return taken;
    }
  }
  if (obstacle != nullptr)
    throw call_deferred{wait_cause::slow_handler,
                        "its handler of " + obstacle->row->name + " is taking a long time"};
  return std::nullopt;
}

bool late_calls::is_known_as_slow(const invocation& x) {
  const std::lock_guard guard{watch.mutex};
  return slow_.contains({std::string{x.actor}, x.row});
}

bool late_calls::awaits(const invocation& x) {
  const std::lock_guard guard{watch.mutex};
  return std::ranges::any_of(calls_, [&](const call_ptr& late) {
    return late->is_in_draft && late->result && is_same_call(*late, x);
  });
}

bool late_calls::holds(std::string_view actor) {
  const std::lock_guard guard{watch.mutex};
  const auto now_ns = expire();
  return std::ranges::any_of(calls_, [&](const call_ptr& late) {
    return late->is_in_draft && late->actor == actor
           && (late->ready_ns > now_ns || is_reserved(*late, now_ns));
  });
}

uint64_t late_calls::first_free_effect_id() {
  const std::lock_guard guard{watch.mutex};
  uint64_t id = 0;
  for (const auto& late : calls_)
    if (late->is_in_draft && late->row->is_command)
      id = std::max(id, late->first_effect_id + effects::count_max);
  return id;
}

late_calls::call_ptr late_calls::add(const handler_input& x, uint64_t first_effect_id) {
  is_empty_ = false;
  return calls_.emplace_back(
    std::make_shared<call>(std::string{x.call.actor}, x.call.row, std::string{x.call.arguments},
                           std::string{x.call.visitor}, x.stored, x.terms, x.now, x.is_in_draft,
                           x.call.is_from_outside, watch.history, first_effect_id));
}

void late_calls::finish(const call_ptr& late, handler_result made, int64_t run_ns,
                        int64_t delay_ns) {
  const std::lock_guard guard{watch.mutex};
  const auto now_ns = watch.connected().now_ns();
  late->result = std::move(made);
  late->ready_ns = now_ns + delay_ns;
  if (run_ns >= outcomes::handler_watch::patience_ns / 2)
    slow_[{late->actor, late->row}] = now_ns;
  else
    slow_.erase({late->actor, late->row});
}

} // namespace caucus::modules
