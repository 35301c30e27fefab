#include "actors/upgrades/version_terms.hpp"

#include "actors/upgrades/atom_spellings.hpp"
#include "caucus/detail/handler_values.hpp"

namespace caucus::upgrades {

namespace {

/// A message isn't new if only CAF's name for its atom has changed.
void match_spellings(version_terms& terms, const program_schema& agreed,
                     const program_schema& program, const handler_table& table) {
  for (const auto& row : table.rows) {
    const auto other = other_id(row.name);
    if (program.handlers.contains(other)
        || agreed.handlers.contains(row.id) == agreed.handlers.contains(other))
      continue;
    terms.respelled.insert(agreed.handlers.contains(other) ? row.id : other);
    terms.scope.new_handlers.erase(row.id);
  }
  if (!terms.scope.new_sent.empty())
    for (const auto& name : sent_message_names())
      if (const auto other = other_id(name);
          agreed.sent.contains(other) && !program.sent.contains(other)
          && terms.scope.new_sent.erase(handlers::hash_of(name)) != 0)
        terms.respelled_sent.insert(handlers::hash_of(name));
}

} // namespace

version_terms version_terms::of(version_record record, const program_schema& program,
                                const handler_table& table) {
  version_terms terms{.id = fingerprint(record)};
  if (record.serial == 0)
    return terms;
  auto& scope = terms.scope;
  const auto& agreed = record.program;
  scope.version = agreed.version;
  scope.undoes_refusals = agreed.handlers.contains(undoes_refusals_id);
  for (const auto& [name, version] : agreed.types)
    if (const auto own = program.types.find(name);
        own != program.types.end() && own->second > version)
      scope.limits.emplace(name, version);
  std::ranges::set_difference(program.handlers, agreed.handlers,
                              std::inserter(scope.new_handlers, scope.new_handlers.end()));
  std::ranges::set_difference(program.sent, agreed.sent,
                              std::inserter(scope.new_sent, scope.new_sent.end()));
  match_spellings(terms, agreed, program, table);
  if (!scope.limits.empty()) {
    type_versions newest;
    type_versions written;
    table.state.list_types(newest, nullptr);
    table.state.list_types(written, &scope.limits);
    terms.limits_state = written != newest;
    terms.unwritable = describe_newer_type(written, record);
  }
  terms.record = std::move(record);
  return terms;
}

bool version_terms::are_newer(const handler_row& row, std::string_view arguments) const {
  if (record.serial == 0 || row.versioned_arguments.convert == nullptr)
    return false;
  conversion read;
  static_cast<void>(row.versioned_arguments.convert(arguments, read)); // An old program fails.
  return !describe_newer_type(read.found, record).empty();
}

} // namespace caucus::upgrades
