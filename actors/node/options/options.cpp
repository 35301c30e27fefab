#include "caucus/options.hpp"

#include "actors/node/options/access_options.hpp"
#include "actors/node/options/join_options.hpp"
#include "actors/node/options/member_address.hpp"
#include "base/change_code.hpp"
#include "base/feature_level.hpp"
#include "membership/configuration.hpp"
#include "persistence/disk/saved_text.hpp"
#include "persistence/log/wal_options.hpp"
#include "persistence/records/compressed_command.hpp"
#include "raft/core_options.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <numeric>
#include <vector>

namespace caucus {

namespace {

static_assert(persistence::expanded_bytes_max == proposal_bytes_limit);

using o = node_options;
constexpr uint64_t kib = 1024;
constexpr uint64_t mib = 1024 * kib;
constexpr uint64_t gib = 1024 * mib;

constexpr auto table = std::to_array<option_description>({
  {"tick-ms", "length of a tick in ms", &o::tick_ms, 1, 10000},
  {"election-ticks", "election timeout: a random time from n to 2n ticks", &o::election_ticks, 2,
   1000},
  {"heartbeat-ticks", "ticks between heartbeats", &o::heartbeat_ticks, 1, 500},
  {"quiesce-ticks", "idle ticks until a group sleeps; needs pre-vote; 0: never", &o::quiesce_ticks,
   0, 1'000'000},
  {"pre-vote", "ask the other voters before an election", &o::pre_vote, 0, 1},
  {"check-quorum", "a leader that hears no majority steps down", &o::check_quorum, 0, 1},
  {"lease", "allow reads by lease; needs check-quorum", &o::lease, 0, 1},
  {"clock-drift-max-ms", "for leases: the most that two clocks diverge within an election timeout",
   &o::clock_drift_max_ms, 0, 60000},
  {"priority",
   "of this node alone: who rather leads; leaders give way to a higher one; 0: only if asked to",
   &o::priority, 0, raft::priority_max, true},
  {"forward-proposals", "followers forward commands to the leader", &o::forward_proposals, 0, 1},
  {"append-bytes-max", "payload of one append message", &o::append_bytes_max, 1, 4 * mib},
  {"inflight-messages-max", "unanswered appends to a follower", &o::inflight_messages_max, 1,
   65536},
  {"inflight-bytes-max", "unanswered bytes to a follower", &o::inflight_bytes_max, kib, 4 * gib},
  {"uncommitted-bytes-max", "uncommitted bytes of a group; more are refused",
   &o::uncommitted_bytes_max, kib, 256 * mib},
  {"node-uncommitted-bytes-max", "uncommitted bytes of all groups; more are refused",
   &o::node_uncommitted_bytes_max, kib, 64 * gib},
  {"waiting-commands-max", "commands waiting in a group; more are refused",
   &o::waiting_commands_max, 1, 1 << 24},
  {"waiting-reads-max", "reads of a group that wait to be confirmed; more are refused",
   &o::waiting_reads_max, 1, 1 << 24},
  {"proposal-bytes-max", "size of one command", &o::proposal_bytes_max, 1, proposal_bytes_limit},
  {"compress-bytes-min", "commands of at least this size are compressed where that pays; 0: none",
   &o::compress_bytes_min, 0, proposal_bytes_limit},
  {"tail-bytes-max", "bytes of entries that a group keeps in memory for slow peers",
   &o::tail_bytes_max, kib, 4 * gib},
  {"apply-bytes-max", "committed bytes handed to a state machine at once", &o::apply_bytes_max, kib,
   gib},
  {"link-queue-bytes-max", "bytes waiting to be sent to one peer", &o::link_queue_bytes_max,
   64 * kib, 4 * gib},
  {"frame-bytes-max", "largest frame accepted from a peer", &o::frame_bytes_max, 64 * kib,
   64 * mib},
  {"inbound-bytes-max", "received bytes that wait to be processed", &o::inbound_bytes_max, 64 * kib,
   16 * gib},
  {"segment-bytes", "size of one log file", &o::segment_bytes, 64 * kib, 4 * gib},
  {"spare-segments", "unused log files kept for reuse", &o::spare_segments, 0, 64},
  {"snapshot-log-bytes", "log growth in bytes after which a group makes a snapshot",
   &o::snapshot_log_bytes, kib, 1024 * gib},
  {"snapshot-entries",
   "entries after which a group makes a snapshot at the latest; 0: no such limit",
   &o::snapshot_entries, 0, 1'000'000'000},
  {"snapshot-interval-ms", "shortest time between two snapshots of a group",
   &o::snapshot_interval_ms, 0, 24 * 3600 * 1000},
  {"snapshots-kept", "snapshot files that each group keeps", &o::snapshots_kept, 1, 1000},
  {"snapshot-bytes-per-second", "rate at which all snapshots are made, sent and read; 0: no limit",
   &o::snapshot_bytes_per_second, 0, 1024 * gib},
  {"gc-bytes-per-second", "rate of shortening the log while it doesn't grow; 0: no limit",
   &o::gc_bytes_per_second, 0, 1024 * gib},
  {"proposal-timeout-ms",
   "time after which a command without its own deadline is answered 'unknown'",
   &o::proposal_timeout_ms, 1, 3600000},
  {"session-timeout-ms", "idle time after which a session expires", &o::session_timeout_ms, 1000,
   uint64_t{30} * 24 * 3600 * 1000},
  {"sessions-max", "open sessions of a group", &o::sessions_max, 1, 1000000},
  {"drain-timeout-ms", "how long a stop waits for running commands", &o::drain_timeout_ms, 0,
   600000},
  {"workers", "threads that run consensus; 0: one for every five cores, from 1 to 12", &o::workers,
   0, 256},
  {"cores", "CPU cores to start threads for; 0: those that the process may use", &o::cores, 0,
   4096},
  {"compare-entries",
   "replicas of an actor compare their states every n entries; 0: never, but every 1000 in debug "
   "builds of Caucus",
   &o::compare_entries, 0, 1'000'000'000},
  {"feature-level",
   "newest feature level that the cluster may use, 14 or 15; 0: all that its members speak",
   &o::feature_level, 0, 15},
  {"moves-per-second", "replicas that begin to move each second; balancing uses a fifth of it",
   &o::moves_per_second, 1, 10000},
  {"join-groups", "with --join-at: the node adds itself to the groups that its program opens",
   &o::join_groups, 0, 1},
  {"remove-dead-after-ms", "a node that is silent for so long is removed; 0: never",
   &o::remove_dead_after_ms, 0, uint64_t{366} * 24 * 3600 * 1000},
  {"actor-memory-bytes",
   "memory for the states of named actors and for undelivered messages; the rest is in files",
   &o::actor_memory_bytes, 4096, uint64_t{1} << 40},
  {"idempotency-key-timeout-ms", "how long an actor remembers the result of a request with a key",
   &o::idempotency_key_timeout_ms, 1000, uint64_t{366} * 24 * 3600 * 1000},
  {"balance", "the cluster evens out leaders and replicas; false on any node turns that off",
   &o::balance, 0, 1},
  {"disk-reserve-bytes",
   "with less free space the node gets no new replicas; 0: a tenth of its disk, at most 4 GiB",
   &o::disk_reserve_bytes, 0, uint64_t{1} << 50},
  {"defer-upgrades", "groups switch to a new version of the program only at 'caucus upgrade'",
   &o::defer_upgrades, 0, 1},
  {"user-requests-per-second", "of each end user on this node; 0: no limit",
   &o::user_requests_per_second, 0, 1'000'000},
});

static_assert(feature_level::oldest == 14 && feature_level::newest == 15, "so say the texts");

/// No numbers, and given as `data` is.
constexpr auto text_options = std::to_array<std::pair<std::string_view, std::string o::*>>(
  {{"tls-cert", &o::tls_cert},
   {"tls-key", &o::tls_key},
   {"tls-ca", &o::tls_ca},
   {"secret-file", &o::secret_file},
   {"witness-directory", &o::witness_directory},
   {"tokens-file", &o::tokens_file},
   {"destinations-file", &o::destinations_file},
   {"oidc-issuer", &o::oidc_issuer},
   {"oidc-audience", &o::oidc_audience},
   {"oidc-keys-file", &o::oidc_keys_file},
   {"oidc-ca", &o::oidc_ca},
   {"oidc-user-claim", &o::oidc_user_claim},
   {"oidc-roles-claim", &o::oidc_roles_claim},
   {"oidc-claims", &o::oidc_claims}});
constexpr auto access_switches = std::to_array<option_description>(
  {{"tls-optional", "", &o::tls_optional}, {"insecure", "", &o::insecure}});

result<void> set_address(std::optional<endpoint>& address, std::string_view name,
                         std::string_view text) {
  auto where = parse_endpoint(text);
  if (!where)
    return error{errc::invalid_option, "--" + std::string{name} + ": " + where.reason().what};
  address = *std::move(where);
  return {};
}

result<void> set_log_level(node_options& options, std::string_view text) {
  const auto level = parse_log_level(text);
  if (!level)
    return error{errc::invalid_option,
                 "--log-level is error, warning, info or debug, not '" + std::string{text} + "'"};
  options.log_level = *level;
  return {};
}

result<void> check_zone(std::string_view name) {
  constexpr size_t bytes_max = 63;
  constexpr std::string_view allowed =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
  if (name.size() > bytes_max || name.find_first_not_of(allowed) != name.npos)
    return error{errc::invalid_option,
                 "--zone has at most 63 letters, digits, '-', '_' and '.', as in eu-west-1a"};
  return {};
}

result<void> set_peer_transport(node_options& options, std::string_view text) {
  const auto how = parse_peer_transport(text);
  if (!how)
    return error{errc::invalid_option,
                 "--peer-transport is tcp, http or grpc, not '" + std::string{text} + "'"};
  options.peer_transport = *how;
  return {};
}

/// How many letters have to be changed, added or left out to get from one name to the other.
size_t letters_between(std::string_view from, std::string_view to) {
  std::vector<size_t> row(to.size() + 1);
  std::iota(row.begin(), row.end(), size_t{0});
  for (size_t i = 0; i < from.size(); ++i) {
    auto diagonal = std::exchange(row[0], i + 1);
    for (size_t k = 0; k < to.size(); ++k) {
      const auto changed = diagonal + (from[i] == to[k] ? 0 : 1);
      diagonal = row[k + 1];
      row[k + 1] = std::min({changed, row[k] + 1, diagonal + 1});
    }
  }
  return row.back();
}

/// The option that was meant, if a letter or two are wrong.
std::string_view similar_option(std::string_view name) {
  constexpr size_t letters_max = 2;
  constexpr size_t name_bytes_max = 64;
  std::string_view found;
  auto least = letters_max + 1;
  for (const auto& option : table)
    if (const auto letters =
          name.size() > name_bytes_max ? least : letters_between(name, option.name);
        letters < least) {
      least = letters;
      found = option.name;
    }
  return found;
}

error out_of_range(const option_description& option, std::string_view text) {
  return {errc::invalid_option, "option --" + std::string{option.name} + "=" + std::string{text}
                                  + " is not in its range " + std::to_string(option.min) + ".."
                                  + std::to_string(option.max)};
}

result<void> set_switch(node_options& options, const option_description& option,
                        bool node_options::*member, std::string_view text) {
  if (text != "true" && text != "false" && text != "1" && text != "0")
    return error{errc::invalid_option, "option --" + std::string{option.name}
                                         + " is a switch: true or false, not '" + std::string{text}
                                         + "'"};
  options.*member = text == "true" || text == "1";
  return {};
}

/// What one option allows, another must have room for.
result<void> check_sizes(const node_options& x) {
  auto text = [](std::string_view name, uint64_t value) {
    return "--" + std::string{name} + " " + std::to_string(value);
  };
  auto append_and_proposal = text("append-bytes-max", x.append_bytes_max) + " and "
                             + text("proposal-bytes-max", x.proposal_bytes_max);
  if (x.frame_bytes_max < x.append_bytes_max + 64 * kib
      || x.frame_bytes_max < x.proposal_bytes_max + 64 * kib)
    return error{errc::invalid_option, text("frame-bytes-max", x.frame_bytes_max) + " must exceed "
                                         + append_and_proposal + " by 64 KiB"};
  // A message that fits into no queue would be sent again and again and never arrive.
  for (auto [name, room] : {std::pair{"link-queue-bytes-max", x.link_queue_bytes_max},
                            std::pair{"inbound-bytes-max", x.inbound_bytes_max}})
    if (room < std::max(x.append_bytes_max, x.proposal_bytes_max) + kib)
      return error{errc::invalid_option,
                   text(name, room) + " must exceed " + append_and_proposal + " by 1 KiB"};
  // At worst all that is uncommitted is written at once, and one proposal may pass the limit.
  auto batch_bytes_max = persistence::wal_options{}.batch_bytes_max - 8 * mib;
  if (x.uncommitted_bytes_max + x.proposal_bytes_max > batch_bytes_max)
    return error{errc::invalid_option,
                 text("uncommitted-bytes-max", x.uncommitted_bytes_max) + " and "
                   + text("proposal-bytes-max", x.proposal_bytes_max) + " are together more than "
                   + std::to_string(batch_bytes_max)
                   + ", the most that one batch of the log holds"};
  return {};
}

result<void> check_feature_level(uint64_t level) {
  if (level != 0 && level < feature_level::oldest)
    return error{errc::invalid_option,
                 "--feature-level is 14 or 15, or 0 for the newest. Levels below 14 are gone: "
                 "leave the option out, or give 14 to keep the way back to release 0.3.0"};
  return {};
}

result<void> check_mode(const node_options& options) {
  const bool restores = !options.restore_file.empty();
  auto refuse = [](const std::string& what) { return error{errc::invalid_option, what}; };
  if (restores && options.force_new_cluster)
    return refuse("--restore begins with a backup in an empty directory, --force-new-cluster with "
                  "the data in this node's directory: give only one of them");
  if (options.join && restores)
    return refuse(
      "--restore begins a new cluster, --join enters an existing one: give only one of them");
  if (options.join && options.force_new_cluster)
    return refuse("--force-new-cluster begins a new cluster, --join enters an existing one: give "
                  "only one of them");
  if (options.require_state && options.require_empty)
    return refuse("--require-state and --require-empty can't both be met: give only one of them");
  return {};
}

result<void> add_accepted_changes(node_options& options, std::string_view list) {
  while (!list.empty()) {
    const auto code = list.substr(0, list.find(','));
    const auto number = code.substr(code.find('@') + 1);
    if (std::ranges::count(change_code::prefixes, code.substr(0, code.size() - number.size())) == 0
        || number.empty() || number.find_first_not_of("0123456789") != number.npos)
      return error{errc::invalid_option,
                   "--accept-change: '" + std::string{code}
                     + "' isn't a code from a refusal, such as layout@123 or replay@4"};
    options.accepted_changes.emplace(code);
    list.remove_prefix(std::min(code.size() + 1, list.size()));
  }
  return {};
}

} // namespace

std::span<const option_description> option_table() { return table; }

void complete_local_addresses(std::map<node_id, endpoint>& members) {
  for (const auto& [id, address] : members)
    if (!is_loopback(or_loopback(address)))
      return;
  for (auto& [id, address] : members)
    address = or_loopback(address);
}

std::optional<member_address_fault> find_address_fault(const std::map<node_id, endpoint>& members) {
  for (const auto& [id, address] : members) {
    const auto who = "the address of member " + std::to_string(id.value());
    if (is_unspecified(address))
      return member_address_fault{id, who + " is '" + to_string(address)
                                        + "', which no other node can reach: name a host or IP "
                                          "address in --members"};
    if (address.port == 0 && members.size() > 1)
      return member_address_fault{id, who + " has port 0: name the port in --members"};
    for (const auto& [other, other_address] : members)
      if (other < id && other_address == address && address.port != 0)
        return member_address_fault{id, who + " is also that of member "
                                          + std::to_string(other.value()) + ": "
                                          + to_string(address)};
  }
  return {};
}

result<void> set_option(node_options& options, std::string_view name, std::string_view text) {
  for (auto& option : table) {
    if (option.name != name)
      continue;
    if (auto* as_switch = std::get_if<bool node_options::*>(&option.member))
      return set_switch(options, option, *as_switch, text);
    uint64_t value = 0;
    auto [end, status] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (status == std::errc{} && end != text.data() + text.size())
      return error{errc::invalid_option,
                   out_of_range(option, text).what + ": write a whole number without a unit"};
    if (status != std::errc{} || value < option.min || value > option.max)
      return out_of_range(option, text);
    options.*std::get<uint64_t node_options::*>(option.member) = value;
    return {};
  }
  for (const auto& [known, member] : text_options)
    if (known == name) {
      options.*member = text;
      return {};
    }
  if (name == "accept-change")
    return add_accepted_changes(options, text);
  for (const auto& option : access_switches)
    if (option.name == name)
      return set_switch(options, option, std::get<bool o::*>(option.member), text);
  if (name == "tls-hosts")
    return set_tls_hosts(options, text);
  if (name == "join-at" || name == "advertise")
    return set_join_option(options, name, text);
  if (name == "allow-origins")
    return set_allowed_origins(options, text);
  if (name == "zone") {
    options.zone = text;
    return check_zone(text);
  }
  if (name == "admin" || name == "user-listen")
    return set_address(name == "admin" ? options.admin : options.user_listen, name, text);
  if (name == "log-level")
    return set_log_level(options, text);
  if (name == "peer-transport")
    return set_peer_transport(options, text);
  const auto similar = similar_option(name);
  return error{errc::invalid_option,
               "there is no option '" + std::string{name} + "'"
                 + (similar.empty() ? "" : "; is it '" + std::string{similar} + "'?")};
}

result<std::map<node_id, endpoint>> parse_members(std::string_view text) {
  std::map<node_id, endpoint> members;
  auto bad = [](std::string_view item, const std::string& why) {
    return error{errc::invalid_option, "--members has '" + std::string{item} + "': " + why
                                         + "; expected ID=HOST:PORT,ID=HOST:PORT,…"};
  };
  while (!text.empty()) {
    auto item = text.substr(0, text.find(','));
    text.remove_prefix(std::min(text.size(), item.size() + 1));
    item = trimmed(item);
    auto equals = item.find('=');
    if (equals == std::string_view::npos)
      return bad(item, "no '=' between id and address");
    uint64_t id = 0;
    const auto number = trimmed(item.substr(0, equals));
    auto [end, status] = std::from_chars(number.data(), number.data() + number.size(), id);
    if (status != std::errc{} || end != number.data() + number.size() || id == 0)
      return bad(item, "the id is not a number from 1");
    auto address = parse_endpoint(trimmed(item.substr(equals + 1)));
    if (!address)
      return bad(item, address.reason().what);
    if (!members.emplace(node_id{id}, *address).second)
      return bad(item, "the id appears twice");
  }
  complete_local_addresses(members);
  return members;
}

result<void> validate(const node_options& options) {
  for (auto& option : table) {
    auto* number = std::get_if<uint64_t node_options::*>(&option.member);
    if (number && (options.*(*number) < option.min || options.*(*number) > option.max))
      return out_of_range(option, std::to_string(options.*(*number)));
  }
  const bool has_list = options.join_at.empty();
  if (auto sound = check_join_options(options); !sound)
    return sound;
  if (has_list && !options.id)
    return error{errc::invalid_option, "--id is missing: which of the members is this node?"};
  if (has_list && !options.members.contains(options.id))
    return error{
      errc::invalid_option,
      "--id " + std::to_string(options.id.value())
        + " is missing in --members or the cluster file: add its address there, or leave "
          "the node stopped if it was removed"};
  if (options.members.size() > membership::members_max)
    return error{errc::invalid_option, "--members names " + std::to_string(options.members.size())
                                         + " nodes; a group has at most "
                                         + std::to_string(membership::members_max)};
  if (options.data_directory.empty())
    return error{errc::invalid_option, "--data is missing: where should this node keep its state?"};
  if (options.cluster.empty() || options.cluster.size() > 64)
    return error{errc::invalid_option, "--cluster-name must have 1 to 64 characters"};
  if (options.election_ticks < 2 * options.heartbeat_ticks)
    return error{errc::invalid_option, "--election-ticks " + std::to_string(options.election_ticks)
                                         + " must be at least twice --heartbeat-ticks "
                                         + std::to_string(options.heartbeat_ticks)};
  if (auto sized = check_sizes(options); !sized)
    return sized.reason();
  if (options.lease && !options.check_quorum)
    return error{errc::invalid_option, "--lease needs --check-quorum true: otherwise a leader "
                                       "without a majority would answer queries for ever"};
  if (options.lease && options.clock_drift_max_ms >= options.election_ticks * options.tick_ms)
    return error{errc::invalid_option,
                 "--clock-drift-max-ms " + std::to_string(options.clock_drift_max_ms)
                   + " leaves no time for a lease: it must be less than --election-ticks times "
                     "--tick-ms"};
  if (options.priority == 0 && options.members.size() == 1 && !options.join)
    return error{errc::invalid_option, "--priority 0 leaves leading to others, and --members names "
                                       "only this node: nobody would lead"};
  if (auto accepted = check_feature_level(options.feature_level); !accepted)
    return accepted.reason();
  if (auto mode = check_mode(options); !mode)
    return mode.reason();
  if (auto zone = check_zone(options.zone); !zone)
    return zone;
  if (auto access = check_access_options(options); !access)
    return access.reason();
  if (const auto fault = find_address_fault(options.members))
    return error{errc::invalid_option, fault->what};
  return {};
}

} // namespace caucus
