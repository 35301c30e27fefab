#include "actors/modules/exports/shard_exporter.hpp"

#include "actors/data/actor_loader.hpp"
#include "actors/data/actor_records.hpp"
#include "actors/modules/common/hashing_sink.hpp"
#include "actors/workers/thrown.hpp"

namespace caucus {

struct shard_exporter::page_writer {
  data::export_position at;
  size_t bytes_max;
  bool with_timers;
  bool has_timers;
  std::string lines{};
  uint64_t unusable_timers = 0;

  [[nodiscard]] bool is_full() const { return lines.size() >= bytes_max; }
};

bool shard_exporter::add_actor(page_writer& page, std::string_view state,
                               const records::table_content* elements) const {
  constexpr size_t elements_at_once_max = 64;
  size_t elements_at_once = 4; // It grows, so that few large elements are read in vain.
  data::element_reader reader{records_, elements};
  const auto object = load_actor(table_, state, &reader);
  const auto& fields = data_model::of(table_).collections;
  auto& at = page.at;
  while (at.collection < fields.size()) {
    const auto& field = fields[at.collection];
    const auto some = field.thunks->in(object.get()).scan({at.key}, elements_at_once);
    for (const auto& element : some) {
      if (page.is_full())
        return false;
      page.lines += actor_lines{table_}.export_element(at.actor, field, element);
      at.key = element.first + '\0';
    }
    if (some.size() < elements_at_once) {
      ++at.collection;
      at.key.clear();
    }
    elements_at_once = std::min(2 * elements_at_once, elements_at_once_max);
  }
  if (page.with_timers && (page.has_timers || elements != nullptr) && !add_timers(page, elements))
    return false;
  page.lines += actor_lines{table_}.export_state(at.actor, object.get());
  at = {at.actor + '\0'};
  return true;
}

bool shard_exporter::add_timers(page_writer& page, const records::table_content* copy) const {
  auto& at = page.at;
  records::table_content present;
  if (copy == nullptr)
    messaging::copy_timers(records_, at.actor, present);
  bool has_room = true;
  const auto add = [&](const messaging::portable_timer& timer) {
    has_room = !page.is_full();
    if (!has_room)
      at.key = messaging::with_number({}, timer.id);
    else if (const auto line = actor_lines{table_}.export_timer(at.actor, timer))
      page.lines += *line;
    else
      ++page.unusable_timers;
    return has_room;
  };
  messaging::scan_timers(copy != nullptr ? *copy : present, at.actor,
                         messaging::number_in_key(at.key, 0), add);
  return has_room;
}

uint64_t shard_exporter::keep_copy(const page_writer& page, std::string_view state) {
  constexpr size_t copies_max = 2;
  if (copies_.size() == copies_max)
    copies_.pop_front();
  auto& copy = copies_.emplace_back(actor_copy{page.at.actor, std::string{state}});
  data::element_reader reader{records_};
  load_actor(table_, state, &reader);
  reader.freeze(copy.elements);
  messaging::copy_timers(records_, copy.name, copy.elements);
  auto hash = hash_of_bytes(state); // It has the revisions of the collections.
  if (page.with_timers)
    messaging::scan_timers(copy.elements, copy.name, 0, [&](const auto& timer) {
      hash = rng::mix(hash + timer.id);
      return true;
    });
  return copy.hash = hash | 1;
}

bool shard_exporter::continue_actor(page_writer& page) {
  auto copy = std::ranges::find_if(copies_, [&](const auto& x) {
    return x.name == page.at.actor && x.hash == page.at.state_hash;
  });
  if (copy == copies_.end()) {
    const auto state = records_.find(data::key_of_actor(page.at.actor));
    if (!state || keep_copy(page, *state) != page.at.state_hash)
      throw invalid_line{"it has changed since its first lines, and this replica has no copy of "
                         "that time; repeat the export"};
    copy = std::prev(copies_.end());
  }
  copy->is_used = true;
  if (!add_actor(page, copy->state, &copy->elements))
    return false;
  copies_.erase(copy);
  return true;
}

reply<data::checked_export_page> shard_exporter::read(request asked) {
  constexpr uint64_t page_bytes_max = uint64_t{128} << 10;
  auto& [query, format, with_timers, has_timers, left_out] = asked;
  if (query.from.format != 0 && query.from.format != format)
    return refusal{"export_failed", "the kind was upgraded meanwhile; repeat the export", 409};
  page_writer page{query.from, std::clamp<uint64_t>(query.bytes_max, 1, page_bytes_max),
                   with_timers, has_timers};
  const auto add = [&](std::string_view name, std::string_view state) {
    if (page.is_full())
      return false;
    page.at = {std::string{name}};
    const bool is_whole = add_actor(page, state, nullptr);
    if (!is_whole)
      page.at.state_hash = keep_copy(page, state);
    return is_whole;
  };
  try {
    const bool is_last = (page.at.state_hash == 0 || continue_actor(page))
                         && data::scan_actors(records_, page.at.actor, add);
    page.at.format = format;
    left_out["unusable_timers"] = page.unusable_timers;
    std::erase_if(left_out, [](const auto& x) { return x.second == 0; });
    return data::checked_export_page{
      {std::move(page.lines), is_last ? std::nullopt : std::optional{page.at}},
      std::move(left_out)};
  } catch (const disk_failure&) {
    throw;
  } catch (...) {
    return refusal{"export_failed",
                   "the actor '" + page.at.actor + "' can't be exported: " + describe_thrown(),
                   409};
  }
}

} // namespace caucus
