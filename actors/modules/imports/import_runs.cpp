#include "actors/modules/imports/import_runs.hpp"

#include "actors/data/actor_records.hpp"

namespace caucus::data {

void import_runs::stage(staged_actor& to, import_item& item) {
  if (item.is != import_item::part::element) {
    to.state += item.value;
    return;
  }
  auto& known = to.collections[item.collection];
  classes::collection_header header{known.first, known.second};
  elements_.stage(header, item.key, std::move(item.value));
  known = {header.id, header.size};
}

void import_runs::discard(staged_actor& staged) {
  for (const auto& [position, collection] : staged.collections)
    elements_.drop(collection.first);
  staged = {};
}

reply<import_counts> import_runs::take(const apply_context& now, import_batch batch,
                                       const installer& install) {
  constexpr size_t runs_max = 16;
  constexpr int64_t lifetime_ns = int64_t{3600} * 1'000'000'000;
  if (runs_.size() == runs_max && !runs_.contains(batch.run))
    expire(next_expiry_ns());
  changed_.add(batch.run);
  auto& run = runs_[batch.run];
  auto& staged = run.staged;
  run.expiry_ns = now.wall_ns + lifetime_ns;
  if (std::exchange(run.types, batch.types) != batch.types)
    discard(staged);
  for (auto& item : batch.items) {
    if (item.number <= run.last_item)
      continue;
    if (item.earlier_items != staged.items)
      return refusal{
        "import_interrupted",
        "the shard no longer has the beginning of '" + item.actor + "'; repeat the import", 409};
    run.last_item = item.number;
    const bool is_last = item.is == import_item::part::end_of_state;
    if ((staged.items++ == 0 || is_last) && !batch.replaces
        && table_.find(key_of_actor(item.actor)))
      staged.is_kept = true;
    if (!staged.is_kept)
      stage(staged, item);
    if (is_last && staged.is_kept) {
      ++run.counts.kept;
      discard(staged);
    } else if (is_last) {
      ++run.counts.imported;
      install(item, std::exchange(staged, {}));
    }
  }
  return run.counts;
}

int64_t import_runs::next_expiry_ns() const {
  auto next_ns = messaging::never_ns;
  for (const auto& [id, run] : runs_)
    next_ns = std::min(next_ns, run.expiry_ns);
  return next_ns;
}

void import_runs::expire(int64_t until_ns) {
  for (auto& [id, run] : runs_)
    if (run.expiry_ns <= until_ns) {
      discard(run.staged);
      changed_.add(id);
    }
  std::erase_if(runs_, [until_ns](const auto& x) { return x.second.expiry_ns <= until_ns; });
}

} // namespace caucus::data
