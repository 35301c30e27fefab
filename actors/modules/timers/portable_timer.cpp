#include "actors/modules/timers/portable_timer.hpp"

#include "actors/modules/timers/timer_names.hpp"
#include "actors/modules/timers/timer_table.hpp"

namespace caucus::messaging {

void copy_timers(const records::record_store& from, std::string_view actor,
                 records::table_content& into) {
  for (const auto space : {key_spaces::timer, key_spaces::timer_name}) {
    const auto prefix = actor_prefix(space, actor);
    from.copy_range(prefix, records::end_of_prefix(prefix), into);
  }
}

void scan_timers(const records::table_content& copy, std::string_view actor, uint64_t first_id,
                 const std::function<bool(const portable_timer&)>& visit) {
  const auto prefix = actor_prefix(key_spaces::timer, actor);
  copy.scan(with_number(prefix, first_id), records::end_of_prefix(prefix),
            [&](auto key, auto value) {
              auto stored = decode<stored_timer>(value);
              portable_timer timer{number_in_key(key, prefix.size()), stored.due_ns,
                                   std::move(stored.content)};
              if (const auto naming = copy.find(timer_names::key_of_naming(actor, timer.id)))
                std::tie(timer.name, timer.period_ns) = decode<timer_names::stored_naming>(*naming);
              return visit(timer);
            });
}

} // namespace caucus::messaging
