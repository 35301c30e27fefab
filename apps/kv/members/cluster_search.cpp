#include "apps/kv/members/cluster_search.hpp"

#include "apps/kv/store_options.hpp"

#include <algorithm>
#include <future>

namespace kv {

namespace {

struct leader_report {
  uint64_t term = 0;
  running_cluster cluster;
};

/// A follower may not have heard of the last change of the members, so only a leader is believed.
caucus::result<leader_report> ask_leader_behind(const caucus::peer_client& client,
                                                caucus::endpoint address,
                                                const std::string& wanted_name) {
  const caucus::error leaderless{caucus::errc::no_leader, "its cluster has no leader"};
  auto group = client.members_at(address, group_name);
  if (group && !group->is_leader) {
    const auto leader =
      std::ranges::find(group->members, group->leader, &caucus::member_info::node);
    auto parsed =
      leader == group->members.end() ? leaderless : caucus::parse_endpoint(leader->address);
    if (!parsed)
      return leaderless;
    address = *std::move(parsed);
    group = client.members_at(address, group_name);
  }
  if (!group)
    return group.reason();
  if (!group->is_leader)
    return leaderless;
  auto name = client.cluster_name_at(address);
  if (!name)
    return name.reason();
  if (!wanted_name.empty() && *name != wanted_name)
    return caucus::error{caucus::errc::identity_mismatch, "it belongs to another cluster"};
  leader_report report{group->term, {*std::move(name), {}, group->configuration == 0}};
  for (const auto& member : group->members)
    if (auto parsed = caucus::parse_endpoint(member.address))
      report.cluster.members.emplace(member.node, *std::move(parsed));
  return report;
}

} // namespace

caucus::result<running_cluster> find_running_cluster(const caucus::peer_client& client,
                                                     const std::vector<caucus::endpoint>& peers,
                                                     const std::string& wanted_name) {
  std::vector<std::future<caucus::result<leader_report>>> reports;
  reports.reserve(peers.size());
  for (const auto& peer : peers)
    reports.push_back(std::async(std::launch::async, [&client, &peer, &wanted_name] {
      return ask_leader_behind(client, peer, wanted_name);
    }));
  std::optional<leader_report> newest;
  std::string failures;
  for (size_t i = 0; i < peers.size(); ++i) {
    auto report = reports[i].get();
    if (!report) {
      const auto place = to_string(peers[i]) + ": ";
      const auto& problem = report.reason().what;
      failures.append(failures.empty() ? "" : "; ")
        .append(problem.starts_with(place) ? "" : place)
        .append(problem);
    } else if (!newest || report->term > newest->term) {
      newest = *std::move(report);
    }
  }
  if (!newest)
    return caucus::error{caucus::errc::unreachable, failures};
  return std::move(newest->cluster);
}

} // namespace kv
