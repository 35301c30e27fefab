#pragma once

#include "actors/cluster/catalog_copy.hpp"
#include "actors/cluster/cluster_reports.hpp"
#include "actors/cluster/rules/recovery_choice.hpp"
#include "actors/messages/node_context.hpp"

namespace caucus {

/// The cluster's catalog as JSON, as far as this node has it: for scripts, the tool and the page.
struct cluster_report {
  const node_context& node;
  const cluster::catalog_copy& copy;

  /// With a sentence for each thing that is under way.
  [[nodiscard]] std::string nodes() const;
  [[nodiscard]] std::string groups(const std::string& prefix, const std::string& after,
                                   size_t limit) const;
  [[nodiscard]] std::string group(const std::string& name, bool was_placed) const;
  [[nodiscard]] std::string recovery(const cluster::recovery_plan& plan) const;
  /// The page `why` of the catalog, or of a placed group whose record says it all; else empty.
  [[nodiscard]] std::string why_unasked(const std::string& name) const;
  /// What new groups of a kind get.
  [[nodiscard]] std::string kind(const std::string& name) const;
  [[nodiscard]] std::string balance(const cluster::balance_report& plan) const;
  [[nodiscard]] static std::string versions(const cluster::kind_reports& all);
};

} // namespace caucus
