#pragma once

#include "actors/admin/node_view.hpp"
#include "actors/cluster/records/catalog_copy.hpp"

namespace caucus {

// Summaries of the local copy of the catalog and of the latest verdicts. They query no replica.
// Thread-safe.

/// The catalog's voters, as this node sees them.
struct catalog_voters {
  cluster::node_set all{};     ///< Empty if this node knows of no catalog.
  cluster::node_set present{}; ///< Connected, and not known to have lost their votes.
  bool are_hindered = false;   ///< By the latest verdict too few of them work, as with full disks.

  static catalog_voters of(const node_view& node);
  [[nodiscard]] bool have_majority() const {
    return 2 * present.size() > all.size() && !are_hindered;
  }
};

/// Why this node can't use the catalog; empty if it can, or needs none.
std::string catalog_problem(const node_view& node);

/// Whether too few of the group's voters are connected and have their data.
bool lacks_majority(const cluster::node_list& nodes, const cluster::group_record& group,
                    const cluster::node_set& connected);

/// Counts the placed groups that have each kind of problem.
struct unhealthy_groups {
  struct tally {
    uint64_t count = 0;
    std::string first{}; ///< The name of the first such group.

    void add(const std::string& group) {
      if (count++ == 0)
        first = group;
    }
  };
  tally lost{};
  tally without_majority{}; ///< Excludes lost groups, includes closed ones.
  tally repairing{};        ///< Excludes lost groups.
  tally deleting{};

  static unhealthy_groups of(const node_view& node);
};

/// The groups, including the catalog, that would lose their majority if one zone failed.
struct zone_risks {
  uint64_t count = 0;
  /// Up to `named_max` pairs of a group and its critical zone.
  std::vector<std::pair<std::string, std::string>> first{};

  /// Returns false for a cluster with fewer than two zones, which isn't meant to survive the loss
  /// of one.
  static bool apply_to(const cluster::node_list& nodes);
  static zone_risks of(const node_view& node, size_t named_max);
};

} // namespace caucus
