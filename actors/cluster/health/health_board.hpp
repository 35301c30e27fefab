#pragma once

#include "actors/cluster/health/judgement.hpp"

#include <array>
#include <mutex>
#include <optional>
#include <set>

namespace caucus::cluster {

/// The latest verdict on every group of the cluster, as this node sees it. Only `health_monitor`
/// changes it. Thread-safe.
class health_board {
public:
  struct summary {
    std::array<uint64_t, health_states> counts{}; ///< By `health_state`, without the catalog.
    std::optional<health_verdict> catalog{};      ///< Nothing if this node knows of none.
    /// False while the node reads its copy of the catalog, and after it has failed.
    bool is_complete = false;
    std::set<node_id> open_nodes{}; ///< Those that report the option `tls-optional`.

    [[nodiscard]] uint64_t count(health_state x) const { return counts.at(static_cast<size_t>(x)); }
  };
  using entry = std::pair<std::string, health_verdict>;

  /// Without a verdict the group is gone.
  void set(const std::string& group, std::optional<health_verdict> verdict);
  void keep_only(const std::set<std::string>& groups);
  void set_complete(bool is_complete);
  void set_open_nodes(std::set<node_id> nodes);

  [[nodiscard]] summary summarize() const;
  [[nodiscard]] std::optional<health_verdict> find(const std::string& group) const;
  /// The groups of this health behind the name `after`, by name. None for `well`.
  [[nodiscard]] std::vector<entry> list(health_state health, const std::string& after,
                                        size_t max) const;

private:
  void count(const std::string& group, health_state health, bool is_added);

  mutable std::mutex mutex_;
  summary summary_;
  std::map<std::string, health_verdict> verdicts_;
  std::array<std::set<std::string_view>, health_states> names_; ///< Keys of `verdicts_`.
};

} // namespace caucus::cluster
