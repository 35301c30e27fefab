#include "persistence/database/table_copies.hpp"

#include "persistence/database/record_bytes.hpp"

namespace caucus::persistence {

namespace {

result<void> make_durable(database& tables, uint64_t name) {
  const auto found = tables.find(name);
  if (!found || !*found)
    return found ? result<void>{} : found.reason();
  if (const auto& [head, table] = **found; !table->is_writable()) {
    const auto copy = tables.make_table();
    auto done = copy ? copy_records(*table, **copy) : copy.reason();
    if (done)
      done = (*copy)->save({}, name, head);
    if (!done)
      return done;
  }
  const auto durable = tables.sync(); // The process may be killed before the last table.
  if (durable && !durable->contains(name))
    return error{errc::io_failed, "the new database has failed too"};
  return durable ? result<void>{} : durable.reason();
}

} // namespace

result<void> copy_records(const table_reader& from, database_table& into,
                          const std::function<bool()>& is_stopping) {
  const auto cursor = from.make_cursor(end_of_keys);
  std::optional<table_record> next;
  return into.load([&]() -> result<std::span<const table_record>> {
    if (is_stopping())
      return error{errc::stopping, "the node is stopping"};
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
    if (auto done = make_durable(tables, name);
        !done && (outcome || done.reason().code == errc::no_space))
      outcome = std::move(done);
  return outcome;
}

} // namespace caucus::persistence
