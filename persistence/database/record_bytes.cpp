#include "persistence/database/record_bytes.hpp"

namespace caucus::persistence {

namespace {

/// Each chunk but the last ends with the record that reaches this.
constexpr size_t table_chunk_bytes = size_t{64} << 10;

result<void> write_chunk(const byte_sink& into, std::string& records) {
  const auto size = static_cast<uint32_t>(records.size());
  auto written = into(std::as_bytes(std::span{&size, 1}));
  if (written && size != 0)
    written = into(std::as_bytes(std::span{records}));
  records.clear();
  return written;
}

} // namespace

result<void> write_chunks(const range_scanner& scan, const key_ranges& left_out,
                          const byte_sink& into) {
  std::string records;
  result<void> written;
  const auto add = [&](std::string_view key, std::string_view content) {
    append_record(records, {key, content});
    if (records.size() >= table_chunk_bytes)
      written = write_chunk(into, records);
    return written.ok();
  };
  const auto add_range = [&](key_range keys) {
    if (auto read = written ? scan(keys, add) : result<void>{}; !read)
      written = std::move(read);
  };
  std::string_view from;
  for (const auto& [first, end] : left_out) {
    add_range({from, first});
    from = std::max<std::string_view>(from, end);
  }
  add_range({from, end_of_keys});
  if (written && !records.empty())
    written = write_chunk(into, records);
  return written ? write_chunk(into, records) : written;
}

} // namespace caucus::persistence
