// A node with wallets, for mistakes_test.py. `--build` chooses the program's mistake. It runs until
// its input ends.

#include "caucus/config.hpp"
#include "tests/support/faulty_wallet.hpp"

#include <iostream>

namespace {

using namespace wallets;

struct config : caucus::config {
  std::string mistake;

  config() {
    opt_group{custom_options_, "global"}.add(mistake, "build",
                                             "swapped_fields, higher_fee or without_wallets");
  }
};

template <build Build>
caucus::result<void> offer_wallets(caucus::node& node) {
  const auto type = make_wallet<Build>().expose();
  node.spawn_replicated("own", type);
  return node.offer_actors("wallet", type, {.shards = 1});
}

caucus::result<void> offer_all(caucus::node& node, const std::string& mistake) {
  if (auto offered = node.offer_actors("other", make_wallet().expose(), {.shards = 2}); !offered)
    return offered;
  if (mistake == "without_wallets") {
    node.spawn_replicated("own", make_wallet().expose());
    return {};
  }
  return mistake == "swapped_fields" ? offer_wallets<build::swapped_fields>(node)
         : mistake == "higher_fee"   ? offer_wallets<build::higher_fee>(node)
                                     : offer_wallets<build::correct>(node);
}

void caf_main(caf::actor_system& system, const config& options) {
  auto node = caucus::node::start(system);
  if (const auto offered = node ? offer_all(*node, options.mistake) : node.reason(); !offered) {
    std::cout << "failed " << offered.reason().what << std::endl;
    std::quick_exit(1);
  }
  std::cout << node->id().value() << ' ' << to_string(node->address()) << std::endl;
  std::cin.ignore(std::numeric_limits<std::streamsize>::max());
  node->stop();
  std::quick_exit(0);
}

} // namespace

CAF_MAIN()
