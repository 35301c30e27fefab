#include "apps/caucus/cluster/backup_gaps.hpp"

#include "apps/caucus/cluster/group_listing.hpp"

#include <iostream>
#include <thread>

namespace caucus_tool {

namespace {

bool is_lost_for_backup(const json& group) {
  return string_field(group, "state") == "lost" || string_field(group, "health") == "lost";
}

bool is_unavailable_for_backup(const json& group) {
  return bool_field(group, "is_placed") && string_field(group, "state") != "deleting"
         && !is_lost_for_backup(group)
         && (bool_field(group, "lacks_majority") || string_field(group, "health") == "unavailable");
}

} // namespace

bool has_differing_replicas(const json& verdict) {
  const auto& reasons = array_field(verdict, "reasons");
  return std::find(reasons.begin(), reasons.end(), "state_differs") != reasons.end();
}

void warn_of_differing_replicas(const std::set<std::string>& groups) {
  if (!groups.empty())
    std::cerr << "caucus: warning: the replicas differ in " << format_group_names(groups)
              << ". The backup has the state of only one of them (see caucus why).\n";
}

std::set<std::string> find_groups_to_leave_out(const cluster_options& options,
                                               cluster_client& client) {
  using namespace std::chrono;
  const auto deadline =
    steady_clock::now() + std::min<milliseconds>(milliseconds{options.timeout_ms}, 5s);
  auto listed = list_current_groups(client);
  while (options.accepts_partial && std::ranges::any_of(listed, is_unavailable_for_backup)
         && steady_clock::now() < deadline) { // They may only be electing a leader.
    std::this_thread::sleep_for(250ms);
    listed = list_current_groups(client);
  }
  auto names = find_missing_shards(listed);
  for (const auto& group : listed)
    if (string_field(group, "state") != "deleting"
        && ((bool_field(group, "is_placed") && is_lost_for_backup(group))
            || (options.accepts_partial && is_unavailable_for_backup(group))))
      names.insert(string_field(group, "group"));
  return names;
}

} // namespace caucus_tool
