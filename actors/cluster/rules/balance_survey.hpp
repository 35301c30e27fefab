#pragma once

#include "actors/cluster/records/records.hpp"
#include "actors/cluster/rules/balance.hpp"

#include <memory>

namespace caucus::cluster {

/// What a node tells the balancer. On the wire.
struct node_load {
  uint64_t led = 0; ///< Number of groups.
  uint8_t priority = 0;
  bool balances = true;               ///< Its option.
  bool is_ready = false;              ///< It has read the catalog, and isn't stopping.
  std::vector<uint64_t> led_groups{}; ///< If they were asked for, as `load_key` gives them.
};

uint64_t load_key(const std::string& group);

using group_records = std::vector<std::pair<std::string, std::shared_ptr<const group_record>>>;

/// The catalog and the nodes' answers, as the rules of balance.hpp need them. Nodes and groups keep
/// their order. A node without an entry in `loads` isn't available. Pure.
balance_view make_balance_view(const node_list& all, const group_records& groups,
                               const std::map<uint64_t, node_load>& loads);

} // namespace caucus::cluster
