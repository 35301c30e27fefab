// The handlers of the store's actor for users, tokens and alarms.

#include "apps/kv/store_actor.hpp"

#include <algorithm>

namespace kv {

access_answer store_state::operator()(const credentials& caller, const access_query& query) const {
  auto answer = access_.answer(caller, query);
  answer.revision = content_.keys().revision();
  return answer;
}

change_answer store_state::operator()(const credentials& caller, const access_change& change) {
  return outcome_of(has_rules_3_ ? access_.change(caller, change) : store_error::needs_rules_3);
}

change_answer store_state::operator()(caucus::effects& effects, const login_request& request) {
  const auto error = access_.log_in(request, time_of(effects).ms);
  set_timer(effects, access_.tokens.next_expiry_ms());
  return outcome_of(error);
}

void store_state::operator()(const caucus::context& context, token_atom, const std::string& digest,
                             int64_t lifetime_ms) {
  access_.tokens.renew(digest, time_of(context).ms + lifetime_ms);
}

change_answer store_state::operator()(const credentials& caller, const alarm_change& change) {
  constexpr size_t alarms_max = 1000;
  const auto error = has_rules_3_ ? access_.check_root(caller) : store_error::needs_rules_3;
  if (error != store_error::none || change.alarm.type == alarm_type::none)
    return outcome_of(error);
  std::erase(alarms_, change.alarm);
  if (change.is_raised && alarms_.size() >= alarms_max)
    return outcome_of(store_error::too_many_alarms);
  if (change.is_raised)
    alarms_.push_back(change.alarm);
  return outcome_of(store_error::none);
}

bool store_state::has_alarm(alarm_type type) const {
  return std::any_of(alarms_.begin(), alarms_.end(),
                     [type](const raised_alarm& alarm) { return alarm.type == type; });
}

} // namespace kv
