#include "persistence/records/node_records.hpp"

#include "base/text_io.hpp"
#include "membership/configuration_codec.hpp"

namespace caucus::persistence {

std::optional<raft::hard_state> decode_hard_state(std::span<const std::byte> body) {
  byte_reader in{body};
  raft::hard_state x{term_t{in.u64()}, node_id{in.u64()}, index_t{in.u64()}};
  if (!decode_time_lag(in, x))
    return std::nullopt;
  return x;
}

bool decode_time_lag(byte_reader& in, raft::hard_state& into) {
  if (in.at_end())
    return true;
  into.time_lag_ns = in.i64();
  return into.time_lag_ns > 0 && in.at_end();
}

std::vector<std::byte> encode_body(const group_descriptor& x) {
  std::vector<std::byte> body;
  byte_writer out{body};
  out.u64(x.generation);
  put_text(out, x.name);
  encode(x.members, out);
  return body;
}

std::optional<group_descriptor> decode_group_descriptor(group_id group, replica_uid uid,
                                                        std::span<const std::byte> body) {
  byte_reader in{body};
  group_descriptor x;
  x.group = group;
  x.uid = uid;
  x.generation = in.u64();
  x.name = get_text(in);
  x.members = membership::decode_configuration(in);
  if (!in.at_end())
    return std::nullopt;
  return x;
}

std::vector<std::byte> encode_body(const group_tombstone& x) {
  std::vector<std::byte> body;
  byte_writer out{body};
  out.u64(x.generation);
  put_text(out, x.name);
  return body;
}

std::optional<group_tombstone> decode_group_tombstone(group_id group,
                                                      std::span<const std::byte> body) {
  byte_reader in{body};
  group_tombstone x;
  x.group = group;
  x.generation = in.u64();
  x.name = get_text(in);
  if (!in.at_end())
    return std::nullopt;
  return x;
}

std::vector<std::byte> encode_text(std::string_view text) {
  std::vector<std::byte> body;
  byte_writer out{body};
  put_text(out, text);
  return body;
}

std::optional<std::string> decode_text(std::span<const std::byte> body) {
  byte_reader in{body};
  auto text = get_text(in);
  if (!in.at_end())
    return std::nullopt;
  return text;
}

std::vector<std::byte> encode_body(const membership::founding& x) {
  std::vector<std::byte> body;
  byte_writer out{body};
  out.u64(x.id.value());
  put_text(out, x.members);
  return body;
}

std::optional<membership::founding> decode_founding(std::span<const std::byte> body) {
  byte_reader in{body};
  membership::founding x;
  x.id = founding_id{in.u64()};
  x.members = get_text(in);
  if (!in.at_end() || !x.id)
    return std::nullopt;
  return x;
}

std::optional<std::vector<uint64_t>> decode_numbers(std::span<const std::byte> body, size_t count) {
  byte_reader in{body};
  std::vector<uint64_t> numbers;
  for (size_t i = 0; i < count; ++i)
    numbers.push_back(in.u64());
  if (!in.at_end())
    return std::nullopt;
  return numbers;
}

} // namespace caucus::persistence
