// The code of docs/how-to/place-replicas.md.

#include <caucus/node.hpp>
#include <iostream>

namespace configure_a_group {

[[maybe_unused]] static void configure_accounts(caucus::node& node) {
  const auto changed =
    node.configure("account", {.replicas = 5, .settings = {{"snapshot-entries", 1000}}});
  if (!changed)
    std::cerr << to_string(changed.reason()) << '\n';
}

} // namespace configure_a_group
