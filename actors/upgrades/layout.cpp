#include "actors/upgrades/layout.hpp"

#include "actors/records/record.hpp"
#include "base/change_code.hpp"

#include <algorithm>
#include <ranges>

namespace caucus::upgrades {

namespace {

using field_list = std::vector<field_layout>;

field_list fields_in(const type_layout& type, uint32_t version) {
  auto fields = type.fields;
  std::erase_if(
    fields, [&](const auto& x) { return version < x.first_version || version >= x.end_version; });
  return fields;
}

/// The versions that both types describe, without those in which neither has changed.
std::set<uint32_t> versions_to_compare(const type_layout& a, const type_layout& b) {
  const auto oldest = std::max(a.oldest_version, b.oldest_version);
  const auto newest = std::min(a.newest_version, b.newest_version);
  std::set<uint32_t> versions{oldest};
  for (const auto* type : {&a, &b})
    for (const auto& field : type->fields)
      versions.insert({field.first_version, field.end_version});
  std::erase_if(versions, [&](uint32_t x) { return x < oldest || x > newest; });
  return versions;
}

std::string name_field(const field_list& fields, size_t position) {
  const auto& name = fields.at(position).name;
  return name.empty() ? "value " + std::to_string(position + 1) : "the field '" + name + "'";
}

bool has_field(const field_list& fields, const std::string& name) {
  return !name.empty() && std::ranges::find(fields, name, &field_layout::name) != fields.end();
}

/// An unknown name with the same type at the same position is a renaming, which is legal.
std::string first_difference(const field_list& stored, const field_list& own) {
  for (size_t i = 0; i < std::min(stored.size(), own.size()); ++i) {
    if (stored[i].name != own[i].name
        && (has_field(stored, own[i].name) || has_field(own, stored[i].name)))
      return name_field(own, i) + " stands where " + name_field(stored, i) + " was stored";
    if (stored[i].type != own[i].type)
      return name_field(own, i) + " is '" + own[i].type + "', but was stored as '" + stored[i].type
             + "'";
  }
  if (own.size() > stored.size())
    return name_field(own, stored.size()) + " was added";
  return own.size() < stored.size() ? name_field(stored, own.size()) + " was removed" : "";
}

/// Depends on both lists, so that it can't accept any later change.
std::string acceptance_code(std::string description, const field_list& stored,
                            const field_list& own) {
  for (const auto* fields : {&stored, &own}) {
    description += '\n';
    for (const auto& field : *fields)
      description.append(field.name).append(":").append(field.type).append(",");
  }
  return std::string{change_code::layout} + std::to_string(records::checksum_of(description));
}

/// A recorded type, the program's type at the same place, and that place in words.
struct type_pair {
  uint32_t stored = 0;
  uint32_t own = 0;
  std::string place{};
};

/// Adds the types inside the fields to `pending`.
std::string compare_fields(const field_list& stored, const field_list& own,
                           const std::string& place, const std::set<std::string>& accepted,
                           std::vector<type_pair>& pending) {
  if (const auto difference = first_difference(stored, own); !difference.empty()) {
    const auto code = acceptance_code(place, stored, own);
    return accepted.contains(code)
             ? ""
             : "in " + place + ", " + difference
                 + "; keep the stored fields, and make the change in a new version of the type (if "
                   "the bytes do mean the same, start with --accept-change="
                 + code + ")";
  }
  for (size_t i = 0; i < own.size(); ++i)
    if (stored[i].content && own[i].content)
      pending.push_back({*stored[i].content, *own[i].content, name_field(own, i) + " of " + place});
  return {};
}

} // namespace

std::string why_misread(const program_layout& recorded, const program_layout& program,
                        const std::set<std::string>& accepted) {
  std::vector<type_pair> pending;
  for (const auto& [name, position] : recorded.roots)
    if (const auto own = program.roots.find(name); own != program.roots.end())
      pending.push_back(
        {position, own->second, name.empty() ? "the state" : "the message " + name});
  std::set<std::pair<uint32_t, uint32_t>> compared;
  for (size_t next = 0; next < pending.size(); ++next) {
    const auto pair = pending[next];
    if (pair.stored >= recorded.types.size() || !compared.emplace(pair.stored, pair.own).second)
      continue;
    const auto& stored = recorded.types[pair.stored];
    const auto& own = program.types.at(pair.own);
    for (const auto version : versions_to_compare(stored, own)) {
      const auto place =
        own.name.empty() ? pair.place
                         : "version " + std::to_string(version) + " of the type '" + own.name + "'";
      if (auto why = compare_fields(fields_in(stored, version), fields_in(own, version), place,
                                    accepted, pending);
          !why.empty())
        return why;
    }
  }
  return {};
}

std::string list_new_fields(const program_layout& program, const type_versions& limits) {
  auto state_end = program.types.size(); // The state's types come first.
  for (const auto& [message, position] : program.roots)
    if (!message.empty())
      state_end = std::min<size_t>(state_end, position);
  std::set<std::string> names;
  for (const auto& type : std::span{program.types}.first(state_end))
    if (const auto limit = limits.find(type.name); limit != limits.end())
      for (const auto& field : fields_in(type, type.newest_version))
        if (field.first_version > limit->second)
          names.insert(type.name + "." + field.name);
  return names | std::views::join_with(std::string_view{", "}) | std::ranges::to<std::string>();
}

} // namespace caucus::upgrades
