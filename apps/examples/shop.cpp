// docs/tutorials/a-shop-with-workflows.md builds this program. `scripts/demo --shop` runs it.

#include "shop/order.hpp"

#include <caucus/node.hpp>

static void serve_pages(caucus::node& node) {
  if (const auto* folder = ::secure_getenv("SHOP_PAGES"))
    if (const auto served = node.serve_files("/shop", caucus::page_access::everybody, folder);
        !served)
      throw std::runtime_error{served.reason().what};
}

int main(int argc, char** argv) {
  return caucus::serve<shop::product, shop::cart, shop::order>(argc, argv, serve_pages);
}
