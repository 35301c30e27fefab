#include "apps/kv/store_actor.hpp"

namespace kv {

namespace {

/// Open watches get this long to read a revision, even if it exceeds the history's limits.
constexpr int64_t recent_ms = 3000;
/// The most revisions that are pruned at a time by the timer or a compaction.
constexpr int large_prune_batch = 4096;
} // namespace

store_state::store_state(store content, access_rules access, const store_limits& limits)
  : content_{std::move(content)},
    limits_{limits},
    identity_{.id = 1}, // Provisional. It shows that the store has version 2 of the rules.
    has_rules_3_{true},
    access_{std::move(access), {}},
    imported_ms_{import_pending} {
  content_.set_bytes_max(limits.bytes_max);
  content_.adopt_rules_2({}, 1);
}

command_time store_state::time_of(const caucus::context& context) {
  using namespace std::chrono;
  return {duration_cast<milliseconds>(context.time().time_since_epoch()).count(), context.term()};
}

store_about store_state::operator()(about_atom) const {
  const auto& keys = content_.keys();
  return {.revision = keys.revision(),
          .compacted = keys.compacted(),
          .keys = keys.size(),
          .bytes = used_bytes(),
          .history_bytes = keys.history_bytes(),
          .limits = limits_,
          .addresses = addresses_,
          .identity = identity_,
          .election_ms = content_.leases().clock().election_ms,
          .has_garbage = keys.has_garbage(),
          .has_rules_3 = has_rules_3_,
          .members = members_,
          .alarms = alarms_,
          .history_revisions = history_revisions_};
}

change_answer store_state::operator()(copy_atom, uint64_t ticket) const {
  state_copy_ticket::deliver(ticket, {content_, access_.rules, access_.tokens});
  return outcome_of(store_error::none);
}

void store_state::operator()(announce_atom, uint64_t node, std::string address) {
  addresses_[node] = std::move(address);
}

change_answer store_state::operator()(member_record member) {
  if (!has_rules_3_)
    return outcome_of(store_error::needs_rules_3);
  members_[member.id] = std::move(member);
  return outcome_of(store_error::none);
}

change_answer store_state::operator()(forget_atom, uint64_t node) {
  members_.erase(node);
  return outcome_of(store_error::none);
}

void store_state::operator()(caucus::effects& effects, retain_atom, int64_t revisions) {
  if (!has_rules_3_)
    return;
  history_revisions_ = revisions;
  prune_history(effects, prune_cause::new_limits);
}

void store_state::operator()(caucus::effects& effects, const store_limits& limits) {
  limits_ = limits;
  content_.set_bytes_max(limits.bytes_max);
  prune_history(effects, prune_cause::new_limits);
}

void store_state::operator()(caucus::effects& effects, const adopt_rules& rules) {
  const bool is_import = imported_ms_ == import_pending;
  const bool has_identity = content_.has_rules_2();
  if (is_import || !has_identity || identity_.founding != rules.founding) {
    if (is_import)
      imported_ms_ = time_of(effects).ms;
    else if (has_identity || rules.is_restored)
      content_.skip_revisions(time_of(effects));
    // A restored store must not revive a token that the original has ended since.
    access_.tokens = {};
    alarms_.clear();
    identity_ = {.id = effects.random() | 1, .founding = rules.founding};
  }
  content_.adopt_rules_2(time_of(effects), rules.election_ms);
  prune_history(effects, prune_cause::new_limits);
  set_timer(effects, content_.leases().next_check_ms());
}

void store_state::operator()(caucus::effects& effects, tidy_atom) {
  const auto now = time_of(effects);
  timer_ms_ = 0;
  const bool has_more = content_.expire_leases(now);
  prune_history(effects, prune_cause::timer);
  access_.tokens.remove_expired(now.ms);
  set_timer(effects, access_.tokens.next_expiry_ms());
  set_timer(effects, has_more ? std::optional{now.ms + 1} : content_.leases().next_check_ms());
}

void store_state::prune_history(caucus::effects& effects, prune_cause cause) {
  const auto now_ms = time_of(effects).ms;
  history_limits limits{.oldest_ms = now_ms - limits_.history_ms,
                        .bytes_max = limits_.history_bytes_max,
                        .ages_once_superseded = content_.has_rules_2(),
                        .recent_ms = now_ms - recent_ms};
  if (!limits.ages_once_superseded) { // Version 1 of the rules sets no timer for the history.
    if (cause == prune_cause::write || cause == prune_cause::timer)
      content_.prune_history(limits);
    return;
  }
  limits.oldest_ms -= progress_period_ms(limits_.history_ms);
  if (imported_ms_ != 0 && limits.oldest_ms <= imported_ms_)
    limits.oldest_ms = INT64_MIN;
  if (history_revisions_ > 0)
    limits.revisions_max = history_revisions_;
  if (cause == prune_cause::timer || cause == prune_cause::compaction)
    limits.pruned_max = large_prune_batch;
  const auto bytes_before = content_.keys().history_bytes();
  const bool has_more = content_.prune_history(limits);
  if (content_.keys().history_bytes() < bytes_before)
    last_pruned_ms_ = now_ms;
  if (has_more)
    set_timer(effects, now_ms + 1);
  else if (now_ms <= last_pruned_ms_ + recent_ms)
    set_timer(effects, last_pruned_ms_ + recent_ms + 1); // Frees `recently_pruned` later.
}

void store_state::set_timer(caucus::effects& effects, std::optional<int64_t> due_ms) {
  if (!due_ms || (timer_ms_ != 0 && timer_ms_ <= *due_ms))
    return;
  if (timer_ms_ != 0)
    effects.cancel(timer_);
  timer_ms_ = *due_ms;
  const auto delay_ms = std::max<int64_t>(*due_ms - time_of(effects).ms, 1);
  timer_ = effects.after(std::chrono::milliseconds{delay_ms}, tidy_atom_v);
}

std::string store_state::describe() const {
  const int rules = 1 + (content_.has_rules_2() ? 1 : 0) + (has_rules_3_ ? 1 : 0);
  const auto& keys = content_.keys();
  return "{\"revision\":" + std::to_string(keys.revision())
         + ",\"keys\":" + std::to_string(keys.size()) + ",\"bytes\":" + std::to_string(keys.bytes())
         + ",\"history_bytes\":" + std::to_string(keys.history_bytes()) + ",\"leases\":"
         + std::to_string(content_.leases().size()) + ",\"rules\":" + std::to_string(rules) + "}";
}

} // namespace kv
