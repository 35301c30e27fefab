#include "actors/cluster/calls/group_proxy.hpp"
#include "actors/cluster/calls/local_shortcut.hpp"
#include "tests/unit/cluster/placed_cluster.hpp"

namespace caucus::testing {

using namespace std::chrono_literals;

namespace {

/// A proxy with an open shortcut to a replica that the test answers for.
struct open_shortcut {
  using failure = cluster::local_shortcut::failure;

  open_shortcut() {
    change_record("tally/a");
    reopen();
  }

  void change_record(const std::string& name) const {
    copy->set(name, std::make_shared<cluster::group_record>());
  }
  void reopen() const {
    shortcut.open({caf::actor_cast<caf::weak_actor_ptr>(replica), copy->find("tally/a"), 0, 100});
  }
  /// Sends a command. Returns whether the replica has got it.
  bool passes() {
    const auto before = at_replica.size();
    nodes.system().spawn(
      [this](caf::event_based_actor* self, const group_actor& to) {
        self->request(to, caf::infinite, command_batch{{command{}}})
          .then([this](const std::vector<outcome>& x) { outcomes.push_back(x.at(0)); });
      },
      caf::actor_cast<group_actor>(proxy));
    nodes.settle();
    return at_replica.size() > before;
  }
  outcome answer(const outcome& x) {
    at_replica.back()(cluster::call_answer{std::vector{x}});
    nodes.settle();
    return outcomes.back();
  }

  virtual_nodes nodes{{.nodes = 1}};
  std::vector<cluster::callback<cluster::call_answer>> at_replica;
  std::vector<outcome> outcomes;
  std::shared_ptr<cluster::catalog_copy> copy = std::make_shared<cluster::catalog_copy>();
  caf::strong_actor_ptr replica = cluster::group_proxy::make(
    nodes.system(), [this](const auto&, const auto& done) { at_replica.push_back(done); });
  caf::strong_actor_ptr handle = make_unscheduled<cluster::local_shortcut>(
    nodes.system(), "tally/a", copy, cluster::router_actor{});
  cluster::local_shortcut& shortcut = cluster::local_shortcut::of(handle);
  caf::strong_actor_ptr proxy = cluster::group_proxy::make(
    nodes.system(),
    [](const auto&, const auto& done) {
      done(error{errc::no_leader, "routed"});
    },
    handle);
};

} // namespace

TEST_SUITE("cluster/local_shortcut") {
  TEST_CASE_FIXTURE(open_shortcut, "a shortcut ends with a change of its own group's record") {
    change_record("tally/b");
    REQUIRE(passes());
    CHECK(answer({.kind = outcome_kind::committed, .index = 7, .term = 1}).index == 7);
    change_record("tally/a");
    CHECK_FALSE(passes());
    CHECK(outcomes.back().detail == "routed");
  }

  TEST_CASE_FIXTURE(open_shortcut,
                    "after a failure, a shortcut stays closed until the router knows") {
    REQUIRE(passes());
    auto expected = failure::refusal;
    SUBCASE("the replica stops") {
      CHECK(answer(failed_outcome(errc::stopping)).reason == errc::no_leader);
    }
    SUBCASE("the group was recovered") {
      expected = failure::recovery;
      CHECK(answer({.kind = outcome_kind::committed, .term = uint64_t{1} << 32U}).kind
            == outcome_kind::unknown);
    }
    SUBCASE("the answer is late") {
      expected = failure::timeout;
      shortcut.expire(1);
      shortcut.expire(100);
      CHECK(shortcut.take_failure() == failure::none);
      shortcut.expire(101);
      CHECK(answer({.kind = outcome_kind::committed, .term = 1}).kind == outcome_kind::unknown);
    }
    reopen();
    CHECK_FALSE(passes());
    CHECK(shortcut.take_failure() == expected);
    reopen();
    REQUIRE(passes());
    CHECK(answer({.kind = outcome_kind::committed, .term = 1}).kind == outcome_kind::committed);
  }

  TEST_CASE("a handle that has left its node's replica returns to it") {
    placed_cluster x{3};
    x.add(x.begin(1, "tally/a"));
    const uint64_t leader = x.node_of(1).parts().reports->board.find("tally/a")->leader;
    const auto own = leader % 3 + 1;
    const auto group = x.find(own, "tally/a");
    x.add(group);
    x.network().cut(node_id{own}, node_id{leader});
    x.add(group);
    x.network().heal_all();
    for (int i = 0; i < 10; ++i) {
      x.advance(300ms);
      x.add(group);
    }
    for (uint64_t other = 1; other <= 3; ++other)
      x.network().silence(node_id{own}, node_id{other});
    std::optional<uint64_t> count;
    x.send(reading(group, consistency::local), caf::get_atom_v, uint64_t{0},
           [&](const result<uint64_t>& answer) { count = answer ? *answer : 0; });
    x.settle();
    CHECK(count == 13U);
    CHECK(x.run_until([&] { return count.has_value(); }));
  }
}

} // namespace caucus::testing
