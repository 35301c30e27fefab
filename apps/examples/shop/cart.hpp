#pragma once

#include <caucus/actor.hpp>

#include <map>

namespace shop {

/// Pieces by the names of products.
using order_lines = std::map<std::string, int32_t>;

/// Its name is the subject of its owner.
struct cart {
  order_lines lines;

  caucus::reply<void> put(caucus::call& call, const std::string& product, uint16_t pieces) {
    if (product.size() > 100)
      return caucus::refusal{"no_such_product", "no product has such a long name"};
    if (lines.size() >= 50 && !lines.contains(product))
      return caucus::refusal{"cart_full", "a cart has at most 50 products"};
    lines.erase(product);
    put_back(call, pieces != 0 ? order_lines{{product, pieces}} : order_lines{});
    return {};
  }
  void put_back(caucus::call& call, const order_lines& more) {
    for (const auto& [product, pieces] : more)
      lines[product] += pieces;
    call.timer("expiry").after<&cart::expire>(std::chrono::hours{1});
  }
  caucus::reply<order_lines> take(caucus::call& call) {
    if (lines.empty())
      return caucus::refusal{"cart_empty", "the cart is empty"};
    call.erase();
    return lines;
  }
  void expire(caucus::call& call) { call.erase(); }
  order_lines show() const { return lines; }

  static void define(caucus::kind<cart>& kind) {
    kind.name("cart").shards(6).field<&cart::lines>("lines");
    kind.message<&cart::put>("put", "product", "pieces").allow_owner();
    kind.message<&cart::put_back>("put_back");
    kind.message<&cart::take>("take");
    kind.message<&cart::expire>("expire");
    kind.message<&cart::show>("show").allow_owner();
  }
};

} // namespace shop
