#include "actors/upgrades/program.hpp"

#include "actors/data/data_model.hpp"
#include "actors/messaging/formats.hpp"
#include "actors/records/record.hpp"

#include <mutex>

namespace caucus {

namespace {

struct sent_messages {
  std::mutex mutex; ///< A library that is loaded later registers its own.
  std::vector<handlers::message_description> descriptions;
};

/// Made at its first use, because messages are registered before `main`.
sent_messages& all_sent() {
  static sent_messages all;
  return all;
}

} // namespace

bool handlers::register_sent(message_description describe) {
  auto& all = all_sent();
  const std::lock_guard guard{all.mutex};
  all.descriptions.push_back(describe);
  return true;
}

namespace upgrades {

namespace {

void add_sent_messages(program_schema& to) {
  auto& all = all_sent();
  const std::lock_guard guard{all.mutex};
  type_versions types;
  for (const auto describe : all.descriptions)
    to.sent.insert(handlers::hash_of(describe(types)));
  to.types.merge(types);
}

/// The first type of which `a` has a higher version than `b`; null if there is none.
const type_versions::value_type* first_higher(const type_versions& a, const type_versions& b) {
  for (const auto& type : a)
    if (const auto other = b.find(type.first); other != b.end() && type.second > other->second)
      return &type;
  return nullptr;
}

bool has_higher_version(const program_schema& a, const program_schema& b) {
  return a.version > b.version || first_higher(a.types, b.types) != nullptr;
}

bool is_later(const version_record& a, const version_record& b) {
  return a.serial != b.serial ? a.serial > b.serial : fingerprint(a) > fingerprint(b);
}

void note_interface_types(const handler_table& table, type_versions& found) {
  for (const auto& index : data_model::of(table).indexes) // So that an older program is refused.
    note_version(found, "index " + index.name, index.version);
  for (const auto& row : table.rows)
    for (const auto* value : {&row.versioned_arguments, &row.versioned_result})
      for (const auto& [name, version] : value->types)
        note_version(found, name, version);
}

} // namespace

program_schema schema_of(const handler_table& table) {
  program_schema found;
  found.version =
    std::max({uint32_t{1}, table.version, table.state.list_types(found.types, nullptr)});
  for (const auto& row : table.rows)
    found.handlers.insert(row.id);
  if (table.undoes_refusals)
    found.handlers.insert(undoes_refusals_id);
  if (table.model != nullptr)
    found.handlers.insert(data_model_id);
  for (const auto& index : data_model::of(table).indexes)
    found.handlers.insert(index.id);
  note_interface_types(table, found.types);
  add_sent_messages(found);
  return found;
}

type_versions types_used_by(const handler_table& table) {
  type_versions found;
  table.state.list_types(found, nullptr);
  note_interface_types(table, found);
  return found;
}

bool differ_only_elsewhere(const program_schema& a, const program_schema& b,
                           const type_versions& used) {
  const auto own_part = [&](program_schema x) {
    x.sent.clear();
    std::erase_if(x.types, [&](const auto& type) { return !used.contains(type.first); });
    return x;
  };
  return own_part(a) == own_part(b);
}

std::vector<std::string> sent_message_names() {
  auto& all = all_sent();
  const std::lock_guard guard{all.mutex};
  type_versions unused;
  std::vector<std::string> names;
  names.reserve(all.descriptions.size());
  for (const auto describe : all.descriptions)
    names.push_back(describe(unused));
  return names;
}

program_schema common_part(const program_schema& a, const program_schema& b) {
  auto common = a;
  common.version = std::min(a.version, b.version);
  std::erase_if(common.handlers, [&](uint32_t id) { return !b.handlers.contains(id); });
  std::erase_if(common.sent, [&](uint32_t id) { return !b.sent.contains(id); });
  std::erase_if(common.types, [&](const auto& x) { return !b.types.contains(x.first); });
  for (auto& [name, version] : common.types)
    version = std::min(version, b.types.at(name));
  return common;
}

version_record successor(const version_record& before, program_schema program) {
  version_record next{.serial = before.serial + 1, .program = std::move(program)};
  if (before.serial == 0)
    return next;
  for (const auto id : next.program.handlers)
    if (!before.program.handlers.contains(id))
      next.added.insert(id);
  if (next.added.empty())
    next.added = before.added;
  std::erase_if(next.added, [&](uint32_t id) { return !next.program.handlers.contains(id); });
  for (const auto& [name, version] : before.program.types)
    if (const auto now = next.program.types.find(name);
        now != next.program.types.end() && now->second > version)
      next.earlier_types.emplace(name, version);
  if (next.earlier_types.empty())
    next.earlier_types = before.earlier_types;
  return next;
}

std::string why_older(const program_schema& program, const version_record& record) {
  if (record.program.version > program.version)
    return "it has version " + std::to_string(program.version)
           + ", and the cluster has switched to version " + std::to_string(record.program.version);
  if (const auto* type = first_higher(record.program.types, program.types))
    return "it knows the type '" + type->first + "' up to version "
           + std::to_string(program.types.at(type->first))
           + ", and the cluster has switched to version " + std::to_string(type->second);
  if (record.program.handlers.contains(undoes_refusals_id)
      && !program.handlers.contains(undoes_refusals_id))
    return "the cluster has switched to undoing refused commands, which takes an actor class or "
           "undoing_refusals()";
  const bool has_news = has_higher_version(program, record.program)
                        || !std::ranges::includes(record.program.handlers, program.handlers);
  if (!has_news && !std::ranges::includes(program.handlers, record.added))
    return "it lacks a message that came with the last upgrade, or such an index (to remove it on "
           "purpose, give the program a higher version)";
  return {};
}

size_t messages_lost_in_conversion(const program_schema& program, const program_schema& agreed) {
  if (!program.handlers.contains(undoes_refusals_id) || agreed.handlers.contains(undoes_refusals_id)
      || program.version > agreed.version)
    return 0;
  return agreed.handlers.size() - common_part(agreed, program).handlers.size();
}

std::string describe_newer_type(const type_versions& found, const version_record& record) {
  const auto* type = first_higher(found, record.program.types);
  return type == nullptr
           ? std::string{}
           : "version " + std::to_string(type->second) + " of the type '" + type->first + "'";
}

bool supersedes(const version_record& next, const version_record& current) {
  return is_later(next, current)
         && (current.serial == 0 || !has_higher_version(current.program, next.program));
}

version_record merge(const version_record& a, const version_record& b) {
  const auto& later = is_later(a, b) ? a : b;
  const auto& earlier = is_later(a, b) ? b : a;
  // A restored group brings the numbers of another cluster.
  if (earlier.serial == 0 || !has_higher_version(earlier.program, later.program)
      || has_higher_version(later.program, earlier.program))
    return later;
  return successor(later, earlier.program);
}

uint64_t fingerprint(const version_record& x) {
  return x.serial == 0 ? 0 : records::digest_of("", messaging::encode(x)) | 1;
}

} // namespace upgrades
} // namespace caucus
