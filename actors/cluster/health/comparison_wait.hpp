#pragma once

#include "actors/reports/report_context.hpp"

namespace caucus::cluster {

/// Keeps a node with a new disk unready until its replicas have been compared. It may have executed
/// old commands with a changed handler, and a second such node would outvote the correct state.
class comparison_wait {
public:
  /// Says what the node still waits for; empty if nothing. Precondition: it has caught up.
  [[nodiscard]] std::string find_lack(const report_context& reports);

private:
  /// By the group's id: the last entry that the replica had executed when it had caught up.
  std::map<uint64_t, uint64_t> goals_;
};

} // namespace caucus::cluster
