#pragma once

// Products with a long history and an index. docs/how-to/work-with-large-data.md explains them.

#include <caucus/actor.hpp>

namespace inventory {

struct product {
  std::string category;
  int32_t cents = 0;
  caucus::stored_map<std::string, int32_t> stock; // By warehouse.
  caucus::stored_list<int32_t> prices;

  void offer(const std::string& new_category, int32_t new_cents) {
    category = new_category;
    cents = new_cents;
    prices.push_back(cents);
  }
  void count(const std::string& warehouse, int32_t pieces) { stock.set(warehouse, pieces); }
  void discontinue(caucus::call& call) { call.erase(); }
  std::vector<int32_t> recent_prices() const { return prices.last(10); }
  std::tuple<std::string, int32_t> shelf() const { return {category, cents}; }

  static void define(caucus::kind<product>& kind) {
    kind.name("product").field<&product::category>("category").field<&product::cents>("cents");
    kind.field<&product::stock>("stock").field<&product::prices>("prices");
    kind.index<&product::shelf>("shelf").expose();
    kind.message<&product::offer>("offer", "category", "cents").expose();
    kind.message<&product::count>("count", "warehouse", "pieces").expose();
    kind.message<&product::discontinue>("discontinue").expose();
    kind.message<&product::recent_prices>("recent_prices").expose();
  }
};

} // namespace inventory
