#include "actors/cluster/health/health_page.hpp"

#include "base/text_io.hpp"
#include "membership/configuration_codec.hpp"

#include <algorithm>

namespace caucus::cluster {

namespace {

using configuration_list = std::vector<membership::configuration_ptr>;

template <class... Bools>
uint8_t pack_flags(Bools... flags) {
  static_assert(sizeof...(flags) <= 8);
  unsigned packed = 0;
  unsigned bit = 0;
  ((packed |= (flags ? 1U : 0U) << bit++), ...);
  return static_cast<uint8_t>(packed);
}

template <class... Bools>
void unpack_flags(unsigned packed, Bools&... flags) {
  unsigned bit = 0;
  ((flags = (packed >> bit++ & 1U) != 0), ...);
}

template <class Nodes>
void put_nodes(byte_writer& out, const Nodes& nodes) {
  out.u32(static_cast<uint32_t>(nodes.size()));
  for (const auto id : nodes)
    out.u64(id.value());
}

template <class Nodes>
void take_nodes(byte_reader& in, Nodes& into) {
  for (auto left = in.u32(); left > 0 && in.ok(); --left)
    into.insert(into.end(), node_id{in.u64()});
}

/// Most replicas share their members, so each configuration is written once, at its first use.
void put_members(byte_writer& out, const membership::configuration_ptr& members,
                 configuration_list& written) {
  const auto number = static_cast<size_t>(std::ranges::find(written, members) - written.begin());
  out.u32(static_cast<uint32_t>(number));
  if (number < written.size())
    return;
  written.push_back(members);
  membership::encode(*members, out);
}

membership::configuration_ptr take_members(byte_reader& in, configuration_list& read) {
  const auto number = in.u32();
  if (number >= read.size())
    read.push_back(
      std::make_shared<const membership::configuration>(membership::decode_configuration(in)));
  return read.at(std::min<size_t>(number, read.size() - 1));
}

void put_replica(byte_writer& out, const replica_facts& x, configuration_list& written) {
  out.numbers(x.generation, x.term, x.leader.value(), x.configuration,
              pack_flags(x.is_open, x.has_entries, x.has_vote, x.has_state, x.is_replaying,
                         x.is_configuration_committed, x.troubles != nullptr));
  put_members(out, x.members, written);
  if (!x.troubles)
    return;
  const auto& fault = x.troubles->fault;
  out.numbers(static_cast<uint8_t>(fault.code), pack_flags(fault.is_of_command));
  put_text(out, fault.text);
  put_nodes(out, x.troubles->silent);
  put_nodes(out, x.troubles->behind);
}

replica_facts take_replica(byte_reader& in, configuration_list& read) {
  replica_facts x{in.u64(), in.u64(), node_id{in.u64()}, in.u64()};
  bool has_troubles = false;
  unpack_flags(in.u8(), x.is_open, x.has_entries, x.has_vote, x.has_state, x.is_replaying,
               x.is_configuration_committed, has_troubles);
  x.members = take_members(in, read);
  if (!has_troubles)
    return x;
  replica_facts::trouble troubles{{.code = static_cast<errc>(in.u8())}};
  unpack_flags(in.u8(), troubles.fault.is_of_command);
  troubles.fault.text = get_text(in);
  take_nodes(in, troubles.silent);
  take_nodes(in, troubles.behind);
  x.troubles = std::make_shared<const replica_facts::trouble>(std::move(troubles));
  return x;
}

} // namespace

std::string encode_health_page(const health_page& page) {
  std::vector<std::byte> bytes;
  byte_writer out{bytes};
  const auto& host = page.host;
  out.numbers(host.storage,
              pack_flags(host.has_replaced_disk, host.has_room_for_log, host.has_room_for_files,
                         host.is_stopping, host.has_reserved_stop, host.has_expired_certificate,
                         host.is_tls_optional, host.is_checking_database));
  put_nodes(out, host.connected);
  out.u32(static_cast<uint32_t>(page.stuck.size()));
  for (const auto& [group, running_ms] : page.stuck) {
    put_text(out, group);
    out.i64(running_ms);
  }
  const auto& replicas = page.replicas;
  out.numbers(replicas.reached.epoch, replicas.reached.version, pack_flags(replicas.has_more),
              static_cast<uint32_t>(replicas.rows.size()));
  configuration_list written{nullptr};
  for (const auto& [group, facts] : replicas.rows) {
    put_text(out, group);
    out.u8(pack_flags(facts.has_value()));
    if (facts)
      put_replica(out, *facts, written);
  }
  out.i64(page.wall_ns);
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

result<health_page> decode_health_page(std::string_view bytes) {
  byte_reader in{std::as_bytes(std::span{bytes})};
  health_page page;
  auto& host = page.host;
  host.storage = in.u64();
  unpack_flags(in.u8(), host.has_replaced_disk, host.has_room_for_log, host.has_room_for_files,
               host.is_stopping, host.has_reserved_stop, host.has_expired_certificate,
               host.is_tls_optional, host.is_checking_database);
  take_nodes(in, host.connected);
  for (auto left = in.u32(); left > 0 && in.ok(); --left) {
    auto group = get_text(in);
    page.stuck.emplace(std::move(group), std::max<int64_t>(in.i64(), 0));
  }
  auto& replicas = page.replicas;
  replicas.reached = {in.u64(), in.u64()};
  unpack_flags(in.u8(), replicas.has_more);
  configuration_list read{nullptr};
  for (auto left = in.u32(); left > 0 && in.ok(); --left) {
    auto& row = replicas.rows.emplace_back(get_text(in), std::nullopt);
    if (in.u8() != 0)
      row.second = take_replica(in, read);
  }
  page.wall_ns = in.i64();
  if (!in.at_end())
    return error{errc::malformed, "a node's report of its replicas doesn't decode"};
  return page;
}

} // namespace caucus::cluster
