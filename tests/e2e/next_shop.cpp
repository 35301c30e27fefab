// The next version of example-shop.

#include "tests/support/next_order.hpp"

int main(int argc, char** argv) {
  return caucus::serve<shop::product, shop::cart, shop::next_order>(argc, argv);
}
