#include "persistence/database/table_copies.hpp"

#include "persistence/database/record_bytes.hpp"

namespace caucus::persistence {

namespace {

result<void> copy_unless_writable(database& tables, uint64_t name) {
  const auto found = tables.find(name);
  if (!found || !*found || (*found)->table->is_writable())
    return found ? result<void>{} : found.reason();
  const auto copy = tables.make_table();
  auto done = copy ? copy_records(*(*found)->table, **copy) : copy.reason();
  if (done)
    done = (*copy)->save({}, name, (*found)->head);
  if (!done)
    return done;
  const auto synced = tables.sync(); // The process may be killed before the last copy.
  return synced ? result<void>{} : synced.reason();
}

} // namespace

result<void> copy_records(const table_reader& from, database_table& into) {
  const auto cursor = from.make_cursor(end_of_keys);
  std::optional<table_record> next;
  return into.load([&]() -> result<std::span<const table_record>> {
    if (auto moved = next ? cursor->advance() : cursor->seek(""); !moved)
      return moved.reason();
    next = cursor->current();
    return next ? std::span<const table_record>{&*next, 1} : std::span<const table_record>{};
  });
}

result<void> copy_failed_tables(database& tables) {
  const auto names = tables.names();
  if (!names)
    return names.reason();
  result<void> outcome;
  for (const auto name : *names)
    if (auto copied = copy_unless_writable(tables, name); !copied && outcome)
      outcome = std::move(copied);
  return outcome;
}

} // namespace caucus::persistence
