#include "actors/upgrades/version_file.hpp"

#include "actors/message_state/formats.hpp"
#include "base/crc32c.hpp"
#include "persistence/disk/replace_file.hpp"

namespace caucus::upgrades {

namespace {

constexpr uint32_t version_file_format = 1;
constexpr uint64_t version_file_bytes_max = uint64_t{64} << 20;

/// Each value, with the keys that have it.
template <class Value>
using keys_by_value = std::vector<std::pair<Value, std::vector<std::string>>>;

uint32_t checksum_of(std::string_view bytes) { return crc32c(std::as_bytes(std::span{bytes})); }

result<std::string> read_checked(persistence::file& from) {
  const auto size = from.size();
  if (!size)
    return size.reason();
  const error damaged{errc::malformed, "it is damaged"};
  if (*size < sizeof(uint32_t) || *size > version_file_bytes_max)
    return damaged;
  std::string bytes(*size, '\0');
  if (const auto read = from.read_at(0, std::as_writable_bytes(std::span{bytes})); !read)
    return read.reason();
  const auto stored = messaging::decode<uint32_t>(bytes.substr(bytes.size() - sizeof(uint32_t)));
  bytes.resize(bytes.size() - sizeof(uint32_t));
  return stored == checksum_of(bytes) ? result{std::move(bytes)} : damaged;
}

template <class Value>
result<keys_by_value<Value>> load_list(persistence::directory& from, std::string_view name,
                                       uint64_t founding) {
  const auto file = from.open(name);
  if (!file && file.reason().code == errc::not_found)
    return keys_by_value<Value>{};
  const auto bytes = file ? read_checked(**file) : file.reason();
  if (!bytes)
    return error{bytes.reason().code, std::string{name} + ": " + bytes.reason().what};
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
  auto bytes = messaging::encode(version_file_format, founding, list);
  bytes += messaging::encode(checksum_of(bytes));
  return persistence::replace_file(into, name, std::string{name} + ".tmp", bytes);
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
