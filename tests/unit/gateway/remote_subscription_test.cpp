// A subscription of a program without a node.

#include "tests/support/distant_program.hpp"

namespace caucus::testing {

namespace {

query_listener<int64_t>::behavior_type
listen_to_balances(const std::shared_ptr<std::vector<int64_t>>& heard) {
  return {[heard](caf::update_atom, int64_t cents) { heard->push_back(cents); },
          [heard](caf::update_atom, const caf::error&) { heard->push_back(-1); }};
}

} // namespace

TEST_CASE_TEMPLATE("a connected program's listener goes on with another node", Way, published,
                   by_port) {
  using namespace std::chrono_literals;
  distant_program x{Way::value};
  x.begin();
  const auto heard = std::make_shared<std::vector<int64_t>>();
  auto following = subscribe(x.alice, x.there.nodes.system().spawn(listen_to_balances, heard),
                             account_example::balance_atom_v);
  x.there.nodes.advance(30s); // Silence doesn't count as a failure.
  x.crash(1);
  x.there.ask(x.there.alice[2], account_example::deposit_atom_v, int64_t{4});
  x.there.nodes.advance(8s);
  CHECK(*heard == std::vector<int64_t>{1, 5});
}

} // namespace caucus::testing
