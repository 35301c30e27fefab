#pragma once

#include "actors/admin/node_view.hpp"
#include "actors/cluster/common/cluster_reports.hpp"
#include "actors/cluster/records/catalog_copy.hpp"
#include "actors/cluster/rules/recovery_choice.hpp"

namespace caucus {

/// Renders this node's copy of the catalog as JSON, for the `caucus` tool, the console and scripts.
struct cluster_report {
  const node_view& node;
  const cluster::catalog_copy& copy;

  /// Lists the nodes, with a sentence on each operation in progress.
  [[nodiscard]] std::string nodes() const;
  [[nodiscard]] std::string groups(const std::string& prefix, const std::string& after,
                                   size_t limit) const;
  [[nodiscard]] std::string group(const std::string& name, bool was_placed) const;
  [[nodiscard]] std::string recovery(const cluster::recovery_plan& plan) const;
  /// Returns the defaults for new groups of a kind.
  [[nodiscard]] std::string kind(const std::string& name) const;
  [[nodiscard]] std::string balance(const cluster::balance_report& plan) const;
  [[nodiscard]] static std::string versions(const cluster::kind_reports& all);
};

} // namespace caucus
