#pragma once

#include <caucus/actor.hpp>

namespace shop {

struct listing {
  int32_t cents = 0;
  int32_t stock = 0;

  static void define(caucus::fields<listing>& type) {
    type.name("listing").field<&listing::cents>("cents").field<&listing::stock>("stock");
  }
};

struct product {
  std::string category;
  listing now;

  void offer(const std::string& in_category, uint16_t cents, uint16_t new_pieces) {
    category = in_category;
    now = {cents, now.stock + new_pieces};
  }
  /// Returns the price of the pieces.
  caucus::reply<int64_t> reserve(const caucus::call& call, int32_t pieces) {
    if (pieces > now.stock)
      return caucus::refusal{"out_of_stock", "there isn't enough of " + call.name(), 409};
    now.stock -= pieces;
    return int64_t{pieces} * now.cents;
  }
  void release(int32_t pieces) { now.stock += pieces; }
  listing show() const { return now; }

  static void define(caucus::kind<product>& kind) {
    kind.name("product")
      .shards(6)
      .field<&product::category>("category")
      .field<&product::now>("now");
    kind.message<&product::offer>("offer", "category", "cents", "pieces").allow_role("staff");
    kind.message<&product::reserve>("reserve");
    kind.message<&product::release>("release");
    kind.message<&product::show>("show").allow_everybody();
    kind.index<&product::category>("category").allow_everybody();
  }
};

} // namespace shop
