#include "tests/unit/cluster/placed_cluster.hpp"

namespace caucus::testing {

TEST_CASE("a dead process is replaced at once, and a silent machine after the election timeout") {
  for (const bool is_refusing : {true, false}) {
    placed_cluster x{3};
    x.network().set_refusing(is_refusing);
    x.add(x.begin(1, "tally/a"));
    x.advance(std::chrono::seconds{5});
    const uint64_t leader = x.node_of(1).parts().reports->board.find("tally/a")->leader;
    const auto group = x.find(leader % 3 + 1, "tally/a");
    const std::chrono::nanoseconds timeout{x.node_of(1).parts().node->election_timeout_ns()};
    x.crash(leader);
    const auto crashed_at = x.system().clock().now();
    CHECK(x.add(group) == 2);
    CHECK((x.system().clock().now() - crashed_at < timeout / 2) == is_refusing);
  }
}

TEST_CASE("with three voters, a follower's query needs no heartbeat") {
  placed_cluster x{3};
  x.add(x.begin(1, "tally/a"));
  x.advance(std::chrono::seconds{5});
  const uint64_t leader = x.node_of(1).parts().reports->board.find("tally/a")->leader;
  const auto group = x.find(leader % 3 + 1, "tally/a");
  bool is_answered = false;
  x.send(group, caf::get_atom_v, uint64_t{0}, [&](const auto&) { is_answered = true; });
  x.settle();
  CHECK(is_answered);
}

} // namespace caucus::testing
