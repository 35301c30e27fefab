#include "actors/upgrades/version_file.hpp"

#include "actors/message_state/formats.hpp"
#include "base/crc32c.hpp"
#include "persistence/disk/replace_file.hpp"

namespace caucus::upgrades {

namespace {

constexpr uint32_t version_file_format = 1;
constexpr uint64_t version_file_bytes_max = uint64_t{64} << 20;
constexpr std::string_view unfinished_name = "versions.tmp";

/// Each record, with the keys that have it.
using record_list = std::vector<std::pair<version_record, std::vector<std::string>>>;
using file_content = std::tuple<uint32_t, uint64_t, record_list>;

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

} // namespace

result<void> load_versions(persistence::directory& from, uint64_t founding,
                           program_registry& into) {
  const auto file = from.open(version_file_name);
  if (!file)
    return file.reason().code == errc::not_found ? result<void>{} : file.reason();
  const auto bytes = read_checked(**file);
  if (!bytes)
    return bytes.reason();
  const auto content = messaging::try_decode<file_content>(*bytes);
  if (!content || std::get<0>(*content) != version_file_format)
    return error{errc::version_mismatch, "a newer release has written it"};
  if (std::get<1>(*content) == founding)
    for (const auto& [record, keys] : std::get<2>(*content))
      for (const auto& key : keys)
        into.adopt(key, record);
  return {};
}

result<void> save_versions(persistence::directory& into, uint64_t founding,
                           const program_registry& from) {
  record_list records;
  std::map<uint64_t, size_t> positions;
  for (const auto& x : from.all()) {
    if (x.agreed->id == 0)
      continue;
    const auto [position, is_new] = positions.try_emplace(x.agreed->id, records.size());
    if (is_new)
      records.emplace_back(x.agreed->record, std::vector<std::string>{});
    records[position->second].second.push_back(x.key);
  }
  auto bytes = messaging::encode(version_file_format, founding, records);
  bytes += messaging::encode(checksum_of(bytes));
  return persistence::replace_file(into, version_file_name, unfinished_name, bytes);
}

} // namespace caucus::upgrades
