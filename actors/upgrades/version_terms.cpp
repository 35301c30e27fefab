#include "actors/upgrades/version_terms.hpp"

namespace caucus::upgrades {

version_terms version_terms::of(version_record record, const program_schema& program,
                                const handler_table& table) {
  version_terms terms{.id = fingerprint(record)};
  if (record.serial == 0)
    return terms;
  auto& scope = terms.scope;
  const auto& agreed = record.program;
  scope.version = agreed.version;
  for (const auto& [name, version] : agreed.types)
    if (const auto own = program.types.find(name);
        own != program.types.end() && own->second > version)
      scope.limits.emplace(name, version);
  std::ranges::set_difference(program.handlers, agreed.handlers,
                              std::inserter(scope.new_handlers, scope.new_handlers.end()));
  std::ranges::set_difference(program.sent, agreed.sent,
                              std::inserter(scope.new_sent, scope.new_sent.end()));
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
