// Another part of scenario: mixed programs, zones and the balancer.

#include "actors/cluster/rules/zones.hpp"
#include "tests/cluster_sim/scenario.hpp"

namespace caucus::cluster_sim {

using namespace std::chrono_literals;

void scenario::deploy() {
  const auto key = *std::next(cluster_.running().begin(),
                              static_cast<ptrdiff_t>(deploys_.below(cluster_.running().size())));
  const bool is_upgrade = deploys_.chance(80);
  ++counts_[is_upgrade ? "upgrades of a node" : "rollbacks of a node"];
  cluster_.power_off(key);
  cluster_.install(key, is_upgrade);
  off_.insert(key);
  restart(key);
}

void scenario::upgrade_all() {
  for (uint64_t key = 1; key < next_key_; ++key) {
    if (!cluster_.is_upgraded(key) && cluster_.running().contains(key)) {
      cluster_.power_off(key);
      off_.insert(key);
    }
    cluster_.install(key, true);
  }
}

bool scenario::has_switched() {
  return cluster_.log().find("event=version_switched") != std::string::npos
         || std::ranges::any_of(cluster_.running(), [this](uint64_t key) {
              const node on{cluster_.node_of(key).shared_from_this()};
              return on.version(placed_kind) > 1 || on.version(own_group) > 1;
            });
}

void scenario::finish_upgrade() {
  upgrade_all();
  if (!repair() || groups_.empty())
    return;
  for (const auto& [name, notes] : groups_) // It may be closed.
    static_cast<void>(write_patiently(name));
  std::string obstacle;
  for (int i = 0; i < 30; ++i, cluster_.pass(1s)) {
    const auto all = cluster_.submit<cluster::kind_reports>(witness(), cluster::kinds_request{});
    const auto& kind = all->kinds.front();
    obstacle = kind.obstacle;
    if (kind.version == 2 && kind.unswitched == 0) {
      ++counts_["finished upgrades"];
      return;
    }
  }
  throw violation{"the upgrade doesn't end: " + obstacle};
}

void scenario::await_balance() {
  for (int i = 0; i < 60; ++i, cluster_.pass(1s)) {
    const auto plan =
      cluster_.submit<cluster::balance_report>(witness(), cluster::balance_request{});
    if (plan->moves.count + plan->transfers.count + cluster_.catalog(witness()).all()->moving == 0)
      return check_zones();
    if (is_own_group_lost_ && plan->moves.count == 0) // Its own move never ends.
      return;
  }
  throw violation{"the balancer doesn't come to rest"};
}

void scenario::check_zones() {
  const auto all = cluster_.catalog(witness()).all();
  std::set<std::string> zones;
  for (const auto key : cluster_.running())
    if (const auto* node = all->find(cluster_.id_of(key));
        node != nullptr && node->stays() && node->kinds.contains(placed_kind))
      zones.insert(node->traits.zone);
  if (zones.size() < 3)
    return;
  for (const auto& [name, record] : cluster_.catalog(witness()).list(placed_kind, "", SIZE_MAX))
    if (const auto zone = cluster::critical_zone(*all, record->voters());
        !zone.empty() && groups_.contains(name))
      throw violation{("group " + name + " has its majority in the zone ").append(zone)};
  ++counts_["checks of zones"];
}

} // namespace caucus::cluster_sim
