#include "actors/cluster/calls/rpc_parts.hpp"

#include "caucus/detail/archive.hpp"

namespace caucus::cluster {

namespace {

constexpr size_t part_bytes_max = size_t{32} << 10;
constexpr size_t part_head_bytes = 25;
constexpr uint64_t payload_bytes_max = uint64_t{128} << 20;

} // namespace

std::vector<std::string> to_parts(const rpc_payload& whole) {
  std::vector<std::string> parts;
  const uint64_t size = whole.bytes.size();
  for (uint64_t offset = 0; offset < size; offset += part_bytes_max) {
    auto& part = parts.emplace_back();
    static_cast<void>(archive_writer{part}(whole.number, whole.is_answer, offset, size));
    part.append(whole.bytes, offset, part_bytes_max);
  }
  return parts;
}

std::optional<rpc_payload> part_collector::take(uint64_t from, std::string_view part) {
  rpc_payload head;
  uint64_t offset = 0;
  uint64_t size = 0;
  if (archive_reader{part}(head.number, head.is_answer, offset, size) || size > payload_bytes_max)
    return std::nullopt;
  auto& [known, expected] = incoming_[from];
  if (offset == 0) {
    known = head;
    expected = size;
  }
  if (head.number != known.number || head.is_answer != known.is_answer
      || offset != known.bytes.size())
    return std::nullopt;
  known.bytes += part.substr(part_head_bytes);
  if (known.bytes.size() < expected)
    return std::nullopt;
  return std::move(incoming_.extract(from).mapped().first);
}

} // namespace caucus::cluster
