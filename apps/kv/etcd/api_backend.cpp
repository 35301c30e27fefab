#include "apps/kv/etcd/api_backend.hpp"

namespace kv {

void api_backend::await_freed(const about_callback& on_answer,
                              const error_callback& on_error) const {
  constexpr std::chrono::milliseconds poll_interval{20};
  ask<store_about>(
    store_->local,
    [self = *this, on_answer, on_error, poll_interval](const answer_origin& origin,
                                                       store_about& about) {
      if (!about.has_garbage
          || !about.has_rules_2()) // Version 1 of the rules frees memory only during writes.
        on_answer(origin, about);
      else if (self.cluster_->is_leaderless())
        on_error(timed_out);
      else
        self.store_->local.after(
          poll_interval, [self, on_answer, on_error] { self.await_freed(on_answer, on_error); });
    },
    on_error, about_atom_v);
}

void api_backend::ask_compaction(
  int64_t revision, bool is_physical,
  const std::function<void(const answer_origin&, int64_t)>& on_answer,
  const error_callback& on_error) const {
  ask<lease_answer>(
    store_->linearizable,
    [self = *this, is_physical, on_answer, on_error](const answer_origin& origin,
                                                     const lease_answer& result) {
      if (!is_physical)
        return on_answer(origin, result.revision);
      // The local replica may not have executed the command yet. A linearizable read waits for
      // that.
      self.ask<store_about>(
        self.store_->linearizable,
        [self, on_answer, on_error](const answer_origin&, const store_about&) {
          self.await_freed(
            [on_answer](const answer_origin& later_origin, const store_about& about) {
              on_answer(later_origin, about.revision);
            },
            on_error);
        },
        [on_error](const api_error&) { on_error(timed_out); }, about_atom_v);
    },
    on_error, compact_atom_v, revision);
}

void api_backend::ask_time_to_live(
  int64_t id, bool wants_keys, client_callbacks client,
  const std::function<void(const answer_origin&, lease_answer&)>& on_answer) const {
  if (wants_keys)
    return ask_within_budget<lease_answer>(store_->linearizable, std::move(client), on_answer,
                                           lease_atom_v, id);
  const auto without_keys = [on_answer](const answer_origin& origin, lease_answer& result) {
    result.keys.clear();
    on_answer(origin, result);
  };
  if (cluster_->has_rules_2())
    ask<lease_answer>(store_->linearizable, without_keys, client.refuse, within_atom_v, uint64_t{0},
                      lease_atom_v, id);
  else
    ask<lease_answer>(store_->linearizable, without_keys, client.refuse, lease_atom_v, id);
}

} // namespace kv
