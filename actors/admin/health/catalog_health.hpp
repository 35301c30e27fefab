#pragma once

#include "actors/admin/health/stop_risk.hpp"
#include "actors/cluster/catalog_copy.hpp"
#include "actors/messages/node_context.hpp"

namespace caucus {

// What a node can tell from its copy of the catalog, without asking a replica. That covers the
// catalog itself, and groups that are closed or have no replica here. Thread-safe.

/// The catalog's voters, as this node sees them.
struct catalog_voters {
  cluster::node_set all{};     ///< Empty: this node doesn't know of a catalog.
  cluster::node_set present{}; ///< Connected, and not known to have lost their votes.

  static catalog_voters of(const node_context& node);
  [[nodiscard]] bool have_majority() const { return 2 * present.size() > all.size(); }
};

/// Whether too few of the group's voters are connected and have their data.
bool lacks_majority(const cluster::node_list& all, const cluster::group_record& group,
                    const cluster::node_set& connected);

/// Placed groups in trouble: how many, and the first one's name.
struct troubled_groups {
  struct some {
    uint64_t count = 0;
    std::string first{};
  };
  some lost{};
  some without_majority{}; ///< Not lost, and perhaps closed.
  some repairing{};        ///< Not lost.
  some deleting{};

  static troubled_groups of(const node_context& node);
};

/// Groups, and the catalog, that would lose their majority with one zone.
struct zone_risks {
  uint64_t count = 0;
  std::vector<std::pair<std::string, std::string>> first{}; ///< Each group with that zone.

  /// A cluster in one zone makes no claim to outlast it.
  static bool apply_to(const cluster::node_list& all);
  static zone_risks of(const node_context& node, size_t named_max);
};

/// What the catalog and the closed groups risk if these nodes stop. `includes_open`: the same for
/// all placed groups, as far as their records tell.
stop_risks risks_in_catalog(const node_context& node, const cluster::node_set& stopping,
                            bool includes_open);

} // namespace caucus
