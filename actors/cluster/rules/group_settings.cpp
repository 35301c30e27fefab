#include "actors/cluster/rules/group_settings.hpp"

#include "actors/cluster/catalog/records.hpp"

#include <array>

namespace caucus::cluster {

result<node_options> with_settings(node_options options,
                                   const std::map<std::string, uint64_t>& settings) {
  // It does no harm if a replica lacks one of these for a while.
  static constexpr auto allowed = std::to_array<std::string_view>(
    {"snapshot-entries", "snapshot-log-bytes", "snapshot-interval-ms", "waiting-commands-max",
     "waiting-reads-max", "inflight-messages-max", "inflight-bytes-max", "tail-bytes-max",
     "sessions-max", "compare-entries"});
  for (const auto& [name, value] : settings) {
    if (std::find(allowed.begin(), allowed.end(), name) == allowed.end()) {
      auto why = "a group has no setting '" + name + "'; it has";
      for (const auto one : allowed)
        why.append(one == allowed.front() ? " " : ", ").append(one);
      return error{errc::invalid_option, why};
    }
    if (auto done = set_option(options, name, std::to_string(value)); !done)
      return done.reason();
  }
  return options;
}

node_options options_of_shard(node_options options, uint32_t shards) {
  constexpr uint64_t share_min = uint64_t{1} << 20;
  for (auto* bytes : {&options.snapshot_log_bytes, &options.tail_bytes_max})
    *bytes = std::max(*bytes / shards, std::min(*bytes, share_min));
  return options;
}

result<void> check_kind(const std::string& kind) {
  if (kind.empty() || kind.size() > 64 || kind.find('/') != std::string::npos || kind == "caucus")
    return error{errc::invalid_argument,
                 "a kind has 1 to 64 bytes without '/', and isn't 'caucus'"};
  return {};
}

result<void> check_group_name(const std::string& name) {
  if (name.size() > 255 || kind_of(name).size() + 1 >= name.size())
    return error{errc::invalid_argument,
                 "the name of a placed group is KIND/NAME, with at most 255 bytes"};
  return check_kind(kind_of(name));
}

} // namespace caucus::cluster
