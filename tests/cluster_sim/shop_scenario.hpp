#pragma once

#include "tests/cluster_sim/accident_scenario.hpp"
#include "tests/support/next_order.hpp"

namespace caucus::cluster_sim {

/// Checkouts compete for scarce stock during accidents and an upgrade. Stock and money must be
/// exact, and each waiting caller must get the true result.
class shop_scenario : public accident_scenario {
public:
  shop_scenario(uint64_t seed, tally& counts);
  void run();

private:
  struct purchase {
    shop::order_lines lines;
    std::optional<future_response<shop::receipt>> answer{};
    int32_t charges = 0; ///< Less the refunds.
  };

  template <class Actor>
  actor_ref<Actor> reach(const std::string& name) {
    return pick_node(random_.below(6)).actor<Actor>(name);
  }
  testing::service_answer answer(const testing::service_request& request);
  void fill_shelves_and_carts();
  void ship_or_cancel(const std::string& name);
  void upgrade(uint64_t key);
  void check_purchase(const std::string& name, const purchase& made);

  std::map<std::string, purchase> purchases_;
  std::map<std::string, uint16_t> statuses_; ///< Of the provider's answers, by their keys.
  std::map<std::string, int32_t> stock_;
};

} // namespace caucus::cluster_sim
