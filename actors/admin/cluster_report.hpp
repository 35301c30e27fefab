#pragma once

#include "actors/cluster/directory_copy.hpp"
#include "actors/messages/node_context.hpp"

namespace caucus {

/// The cluster's directory as JSON, as far as this node has it: for scripts, the tool and the page.
struct cluster_report {
  const node_context& node;
  const cluster::directory_copy& copy;

  /// With a sentence for each thing that is under way.
  [[nodiscard]] std::string nodes() const;
  [[nodiscard]] std::string groups(const std::string& prefix, const std::string& after,
                                   size_t limit) const;
  [[nodiscard]] std::string group(const std::string& name, bool was_placed) const;
  /// The page `why` of a placed group that has no replica to ask; empty for all others.
  [[nodiscard]] std::string why_unasked(const std::string& name) const;
};

} // namespace caucus
