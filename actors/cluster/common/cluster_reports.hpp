#pragma once

// What the balancer and the upgrade coordinator tell operators.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace caucus::cluster {

struct planned_step {
  std::string group;
  uint64_t from = 0;
  uint64_t to = 0;
  bool is_for_zones = false;
};

/// The next round, as it would be planned now.
struct balance_report {
  struct plan {
    uint64_t count = 0;
    std::vector<planned_step> first{};
  };

  std::string obstacle{};                 ///< Why no step is taken; empty if they are.
  std::map<uint64_t, uint64_t> leaders{}; ///< How many groups each node that has answered leads.
  plan moves{};
  plan transfers{};
};

/// The programs of one kind, or of one actor from `spawn_replicated`.
struct kind_report {
  struct program {
    uint64_t node = 0;
    uint32_t version = 0;           ///< 0: unknown.
    std::string_view state;         ///< current, new, outdated, silent or not_offered
    bool is_kind_unchanged = false; ///< The program differs only in the messages that it sends.
  };

  std::string key;
  uint32_t version = 0; ///< That the cluster has switched to; 0: none yet.
  std::vector<program> programs{};
  uint64_t unswitched = 0; ///< Open replicas that haven't executed the switch.
  std::string obstacle{};
  std::vector<std::string> warnings{};
};

struct kind_reports {
  std::vector<kind_report> kinds{}; ///< At most 1,000: kinds first, then actors in an upgrade.
  uint64_t count = 0;
};

} // namespace caucus::cluster
