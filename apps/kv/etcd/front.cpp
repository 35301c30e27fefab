#include "apps/kv/etcd/front.hpp"

namespace kv {

void etcd_front::await_freed(const on_about& answer, const on_refusal& refuse) const {
  constexpr std::chrono::milliseconds pause{20};
  ask<store_about>(
    store_->own,
    [front = *this, answer, refuse, pause](const answer_origin& from, store_about& about) {
      if (!about.has_garbage
          || !about.has_rules_2()) // Version 1 frees only while keys are written.
        answer(from, about);
      else if (front.cluster_->is_leaderless())
        refuse(timed_out);
      else
        front.store_->own.after(pause,
                                [front, answer, refuse] { front.await_freed(answer, refuse); });
    },
    refuse, about_atom_v);
}

void etcd_front::ask_compaction(int64_t revision, bool is_physical,
                                const std::function<void(const answer_origin&, int64_t)>& answer,
                                const on_refusal& refuse) const {
  ask<lease_answer>(
    store_->shared,
    [front = *this, is_physical, answer, refuse](const answer_origin& from,
                                                 const lease_answer& done) {
      if (!is_physical)
        return answer(from, done.revision);
      // The command's answer may have come before the own replica has executed it.
      front.ask<store_about>(
        front.store_->shared,
        [front, answer, refuse](const answer_origin&, const store_about&) {
          front.await_freed([answer](const answer_origin& now,
                                     const store_about& about) { answer(now, about.revision); },
                            refuse);
        },
        [refuse](const refusal&) { refuse(timed_out); }, about_atom_v);
    },
    refuse, compact_atom_v, revision);
}

void etcd_front::ask_time_to_live(
  int64_t id, bool wants_keys, requester client,
  const std::function<void(const answer_origin&, lease_answer&)>& answer) const {
  if (wants_keys)
    return ask_within_budget<lease_answer>(store_->shared, std::move(client), answer, lease_atom_v,
                                           id);
  const auto without_keys = [answer](const answer_origin& from, lease_answer& found) {
    found.keys.clear();
    answer(from, found);
  };
  if (cluster_->has_rules_2())
    ask<lease_answer>(store_->shared, without_keys, client.refuse, within_atom_v, uint64_t{0},
                      lease_atom_v, id);
  else
    ask<lease_answer>(store_->shared, without_keys, client.refuse, lease_atom_v, id);
}

void etcd_front::ask_alarms(alarm_action action, alarm_type type,
                            const std::function<void(const answer_origin&, int64_t, bool)>& answer,
                            const on_refusal& refuse) const {
  if (action != alarm_action::get && action != alarm_action::deactivate)
    return refuse(unknown_alarm_action);
  ask<store_about>(
    store_->own,
    [=](const answer_origin& from, const store_about& about) {
      const bool is_on = about.is_full() && type <= alarm_type::no_space;
      if (is_on && action == alarm_action::deactivate)
        refuse(refusal_of(fault::no_space));
      else
        answer(from, about.revision, is_on);
    },
    refuse, about_atom_v);
}

} // namespace kv
