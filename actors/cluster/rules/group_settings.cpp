#include "actors/cluster/rules/group_settings.hpp"

#include "actors/cluster/rules/placement.hpp"
#include "membership/configuration.hpp"

#include <array>

namespace caucus::cluster {

namespace {

result<void> check_setting_name(const std::string& name) {
  // It does no harm if a replica lacks one of these for a while.
  static constexpr auto allowed = std::to_array<std::string_view>(
    {"snapshot-entries", "snapshot-log-bytes", "snapshot-interval-ms", "waiting-commands-max",
     "waiting-reads-max", "inflight-messages-max", "inflight-bytes-max", "tail-bytes-max",
     "sessions-max", "compare-entries"});
  if (std::find(allowed.begin(), allowed.end(), name) != allowed.end())
    return {};
  auto why = "a group has no setting '" + name + "'; it has";
  for (const auto one : allowed)
    why.append(one == allowed.front() ? " " : ", ").append(one);
  return error{errc::invalid_option, why};
}

} // namespace

result<node_options> with_settings(node_options options,
                                   const std::map<std::string, uint64_t>& settings) {
  for (const auto& [name, value] : settings) {
    if (auto known = check_setting_name(name); !known)
      return known.reason();
    if (auto done = set_option(options, name, std::to_string(value)); !done)
      return done.reason();
  }
  return options;
}

result<void> check_replica_count(const group_command& x) {
  if (replicas_of(x) > membership::members_max || (x.replicas != 0 && x.replicas < x.nodes.size()))
    return error{errc::invalid_argument,
                 "a group has at most 128 replicas, and at least as many as nodes are named"};
  return {};
}

result<void> check_changes(const group_command& x) {
  const auto refuse = [](const char* why) { return error{errc::invalid_argument, why}; };
  if (x.replicas == 0 && !x.replaces_nodes && x.settings.empty() && x.unset.empty())
    return refuse("nothing to change: name the replicas, the nodes or a setting");
  if (auto counted = check_replica_count(x); !counted)
    return counted;
  if (x.replaces_nodes && kind_of(x.name) == x.name)
    return refuse("nodes are chosen for one group, KIND/NAME, and not for a kind");
  for (const auto& name : x.unset) {
    if (auto known = check_setting_name(name); !known)
      return known;
    if (x.settings.contains(name))
      return refuse("a setting can't be both set and unset");
  }
  const auto options = with_settings({}, x.settings);
  return options ? result<void>{} : options.reason();
}

node_options options_of_shard(node_options options, uint32_t shards) {
  constexpr uint64_t share_min = uint64_t{1} << 20;
  for (auto* bytes : {&options.snapshot_log_bytes, &options.tail_bytes_max})
    *bytes = std::max(*bytes / shards, std::min(*bytes, share_min));
  return options;
}

result<void> check_kind(const std::string& kind) {
  if (!is_valid_kind(kind) || kind == "caucus")
    return error{errc::invalid_argument, std::string{kind_rule} + ", and isn't 'caucus'"};
  return {};
}

result<void> check_group_name(const std::string& name) {
  if (name.size() > 255 || kind_of(name).size() + 1 >= name.size())
    return error{errc::invalid_argument,
                 "the name of a placed group is KIND/NAME, with at most 255 bytes"};
  return check_kind(kind_of(name));
}

} // namespace caucus::cluster
