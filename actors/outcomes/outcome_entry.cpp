#include "actors/outcomes/outcome_entry.hpp"

#include <cstring>

namespace caucus::outcomes {

namespace {

constexpr unsigned first_part_flag = 1;
constexpr unsigned last_part_flag = 2;
constexpr size_t flags_offset = own_prefix.size() + 1;
constexpr size_t predecessor_offset = flags_offset + 1;
constexpr size_t id_offset = predecessor_offset + sizeof(uint64_t);

} // namespace

std::optional<outcome_entry> outcome_entry::parse(std::string_view payload) {
  if (own_command_in(payload) != commands::outcome || payload.size() < head_bytes)
    return std::nullopt;
  const unsigned flags = static_cast<uint8_t>(payload[flags_offset]);
  outcome_entry found{.is_first_part = (flags & first_part_flag) != 0,
                      .is_last_part = (flags & last_part_flag) != 0,
                      .content = payload.substr(head_bytes)};
  std::memcpy(&found.predecessor, &payload[predecessor_offset], sizeof found.predecessor);
  std::memcpy(&found.id, &payload[id_offset], sizeof found.id);
  return found;
}

shared_bytes outcome_entry::encode() const {
  const auto size = head_bytes + content.size();
  auto bytes = std::make_shared_for_overwrite<char[]>(size);
  const std::span all{bytes.get(), size};
  std::ranges::copy(own_prefix, all.begin());
  all[own_prefix.size()] = static_cast<char>(commands::outcome);
  all[flags_offset] =
    static_cast<char>((is_first_part ? first_part_flag : 0) | (is_last_part ? last_part_flag : 0));
  std::memcpy(&all[predecessor_offset], &predecessor, sizeof predecessor);
  std::memcpy(&all[id_offset], &id, sizeof id);
  std::ranges::copy(content, all.subspan(head_bytes).begin());
  return shared_bytes::window(std::move(bytes), std::as_bytes(all));
}

std::optional<std::string_view> outcome_chain::add(const outcome_entry& next, std::string& joined) {
  last = next.id;
  if (next.is_first_part) // The leader of any earlier parts is gone.
    parts = {};
  if (next.is_first_part && next.is_last_part)
    return next.content;
  parts += next.content;
  if (!next.is_last_part)
    return std::nullopt;
  joined = std::exchange(parts, {});
  return joined;
}

} // namespace caucus::outcomes
