#include "actors/upgrades/version_file.hpp"

#include "actors/messaging/formats.hpp"
#include "persistence/disk/checked_file.hpp"

namespace caucus::upgrades {

namespace {

constexpr uint32_t version_file_format = 1;

/// Each value, with the keys that have it.
template <class Value>
using keys_by_value = std::vector<std::pair<Value, std::vector<std::string>>>;

template <class Value>
result<keys_by_value<Value>> load_list(persistence::directory& from, std::string_view name,
                                       uint64_t founding) {
  const auto bytes = persistence::read_checked_file(from, name);
  if (!bytes && bytes.reason().code == errc::not_found)
    return keys_by_value<Value>{};
  if (!bytes)
    return bytes.reason();
  auto content =
    messaging::try_decode<std::tuple<uint32_t, uint64_t, keys_by_value<Value>>>(*bytes);
  if (!content || std::get<0>(*content) != version_file_format)
    return error{errc::version_mismatch, std::string{name} + ": a newer release has written it"};
  return std::get<1>(*content) == founding ? std::get<2>(*std::move(content))
                                           : keys_by_value<Value>{};
}

template <class List>
result<void> save_list(persistence::directory& into, std::string_view name, uint64_t founding,
                       const List& list) {
  return persistence::write_checked_file(into, name,
                                         messaging::encode(version_file_format, founding, list));
}

} // namespace

result<void> load_versions(persistence::directory& from, uint64_t founding,
                           program_registry& into) {
  const auto records = load_list<version_record>(from, version_file_name, founding);
  if (!records)
    return records.reason();
  for (const auto& [record, keys] : *records)
    for (const auto& key : keys)
      into.adopt(key, record);
  const auto layouts = load_list<std::string>(from, layout_file_name, founding);
  if (!layouts)
    return layouts.reason();
  for (const auto& [bytes, keys] : *layouts) {
    const auto layout = std::make_shared<const std::string>(bytes);
    for (const auto& key : keys)
      into.adopt_layout(key, layout);
  }
  return {};
}

result<void> save_versions(persistence::directory& into, uint64_t founding,
                           const program_registry& from) {
  keys_by_value<version_record> records;
  std::map<uint64_t, size_t> positions;
  std::map<std::string, std::vector<std::string>> layouts;
  for (const auto& x : from.all()) {
    if (x.recorded_layout)
      layouts[*x.recorded_layout].push_back(x.key);
    if (x.agreed->id == 0)
      continue;
    const auto [position, is_new] = positions.try_emplace(x.agreed->id, records.size());
    if (is_new)
      records.emplace_back(x.agreed->record, std::vector<std::string>{});
    records[position->second].second.push_back(x.key);
  }
  auto saved = save_list(into, version_file_name, founding, records);
  return saved && !layouts.empty() ? save_list(into, layout_file_name, founding, layouts) : saved;
}

} // namespace caucus::upgrades
