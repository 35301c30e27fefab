#include "actors/modules/timers/timer_names.hpp"
#include "actors/modules/timers/timer_table.hpp"

namespace caucus::messaging {

std::optional<uint64_t> timer_names::assign(const handlers::timer_naming& naming) {
  std::optional<uint64_t> replaced;
  if (const auto stored = table_.find(key_of(naming.name)))
    remove(replaced.emplace(decode<uint64_t>(*stored)));
  if (naming.id != 0) {
    table_.replace(key_of(naming.name), {}, encode(naming.id));
    table_.replace(key_of(naming.id), {}, encode(naming.name, naming.period_ns));
  }
  return replaced;
}

std::optional<handlers::timer_naming> timer_names::find(uint64_t id) const {
  const auto stored = table_.find(key_of(id));
  if (!stored)
    return std::nullopt;
  auto [name, period_ns] = decode<stored_naming>(*stored);
  return handlers::timer_naming{std::move(name), id, period_ns};
}

std::optional<handlers::timer_naming> timer_names::remove(uint64_t id) {
  auto naming = find(id);
  if (naming) {
    table_.replace(key_of(naming->name), encode(id), {});
    table_.replace(key_of(id), encode(naming->name, naming->period_ns), {});
  }
  return naming;
}

void timer_names::clear() {
  remove_numbered(table_, actor_prefix(key_spaces::timer_name, actor_),
                  [this](uint64_t id) { remove(id); });
}

} // namespace caucus::messaging
