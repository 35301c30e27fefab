#include "actors/modules/maintenance/maintenance.hpp"

namespace caucus::modules {

void maintenance::declare(command_table& table) {
  table.add_command<data::maintenance_step>(commands::maintain,
                                            [this](const auto& x) { take_step(x); });
}

void maintenance::prepare(change_set& change) {
  if (!change.elements.dropped.empty())
    context_.announce(next_step_ns_);
}

int64_t maintenance::next_snapshot_ns() const {
  constexpr int64_t pause_ns = 1'000'000'000;
  return context_.has_shrunk() ? context_.now.wall_ns + pause_ns : messaging::never_ns;
}

int64_t maintenance::add_to_agenda(agenda& due, const agenda_query& asked) {
  const auto unfilled = indexes_.table.find_unfilled();
  const auto due_ns =
    std::max(next_step_ns_,
             unfilled != 0 || elements_.has_garbage()
               ? 0
               : std::min({feed_.next_trim_ns(), imports_.next_expiry_ns(), next_snapshot_ns()}));
  if (due_ns <= asked.now_ns)
    due.add(commands::maintain, data::maintenance_step{unfilled, indexes_.plan_filling(unfilled),
                                                       elements_.plan_freeing()});
  return due_ns;
}

void maintenance::take_step(const data::maintenance_step& step) {
  // All shards of a kind together take a step so often.
  constexpr int64_t step_interval_ns = 1'500'000;
  next_step_ns_ = context_.now.wall_ns + step_interval_ns * context_.shard->count;
  feed_.trim(context_.now);
  imports_.expire(context_.now.wall_ns);
  elements_.free_records(step.freed_records);
  indexes_.fill(step.filled_index, step.last_actor);
  context_.announce(next_step_ns_);
}

} // namespace caucus::modules
