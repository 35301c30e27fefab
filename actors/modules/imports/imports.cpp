#include "actors/modules/imports/imports.hpp"

namespace caucus::modules {

void imports::declare(command_table& table) {
  table.add_command<data::import_batch>(commands::import_actors,
                                        [this](auto batch) { return take(std::move(batch)); });
}

reply<data::import_counts> imports::take(data::import_batch batch) {
  if (!context_.terms || !std::ranges::includes(context_.terms->record.program.types, batch.types))
    return refusal{"version_mismatch",
                   "the kind doesn't run the version of this node's program yet (see caucus kinds)",
                   503};
  for (const auto& item : batch.items) {
    if (!context_.has_name(item.actor))
      return refusal{"import_interrupted", "the kind has other shards now; repeat the import", 409};
    if (item.collection != data::import_item::timers)
      continue;
    if (!context_.layout)
      return refusal{"version_mismatch", context_.refusal_before_layout()->what, 503};
    // Only the leader checks this, because replicas may run different programs.
    if (context_.draft
        && !timers_.is_in_version(messaging::decode<messaging::portable_timer>(item.value).content))
      return refusal{
        "version_mismatch",
        "the kind doesn't run a version with this timer's message yet (see caucus kinds)", 503};
  }
  context_.announce(0); // The run will expire, and may drop collections that it has staged.
  return runs.take(context_.now, std::move(batch), std::bind_front(&imports::install, this));
}

std::vector<messaging::portable_timer> imports::take_timers(const data::staged_actor& staged) {
  std::vector<messaging::portable_timer> all;
  const auto found = staged.collections.find(data::import_item::timers);
  if (found == staged.collections.end())
    return all;
  context_.records.scan_prefix(data::element_key(found->second.first), [&](auto, auto value) {
    all.push_back(messaging::decode<messaging::portable_timer>(value));
    return true;
  });
  elements_.drop(found->second.first);
  return all;
}

void imports::install(const data::import_item& last, const data::staged_actor& staged) {
  auto after = staged.state;
  if (!staged.collections.empty()) {
    const auto state = states_.load(after);
    const auto& model = data_model::of(context_.program);
    uint32_t position = 0;
    for (const auto& field : model.collections)
      if (model.is_stored(field, context_.type_limits()))
        if (const auto found = staged.collections.find(position++);
            found != staged.collections.end())
          field.thunks->in(state.get()).header = {found->second.first, found->second.second};
    after.clear();
    if (context_.program.state.save(state.get(), after, nullptr, context_.type_limits()))
      throw unreadable_command{"an imported state can't be written"};
  }
  states_.replace(last.actor, std::move(after));
  if (auto imported = take_timers(staged);
      !imported.empty() || last.key == data::import_item::with_all_timers)
    timers_.replace_all(last.actor, std::move(imported));
}

} // namespace caucus::modules
