#pragma once

#include "apps/examples/inventory.hpp"
#include "tests/cluster_sim/accident_scenario.hpp"

namespace caucus::cluster_sim {

/// Products change during accidents. Their lists, their index and a consumer's copy must agree with
/// the commands that were acknowledged.
class data_scenario : public accident_scenario {
public:
  data_scenario(uint64_t seed, tally& counts);

  void run();

private:
  using product = inventory::product;

  named_actors<product> products() { return pick_node(random_.below(6)).actors<product>(); }
  void start_feed();
  void change_product(int32_t price);
  void consume();
  void check_products();

  /// The prices that each product may have; several lists after an unknown outcome.
  std::map<std::string, std::set<std::vector<int32_t>>> histories_;
  std::map<std::string, std::pair<int32_t, uint64_t>> copy_; ///< The price, and the list's size.
  std::set<std::string> uncertain_;
  std::string cursor_ = "states";
};

} // namespace caucus::cluster_sim
