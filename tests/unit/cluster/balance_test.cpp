// Whole nodes that even out their groups, spread them over zones, and change their settings.

#include "actors/admin/health/catalog_health.hpp"
#include "actors/cluster/rules/zones.hpp"
#include "tests/unit/cluster/placed_cluster.hpp"

namespace caucus::testing {

TEST_SUITE_BEGIN("cluster/balance");

namespace {

using namespace std::chrono_literals;
using counts = std::vector<uint64_t>;

class balanced_cluster : public placed_cluster {
public:
  using placed_cluster::placed_cluster;

  void begin_many(int count) {
    for (int i = 0; i < count; ++i)
      add(begin(1, "tally/" + std::to_string(i)));
  }
  /// Of the nodes 1 to `last`, when the balancer has had its time.
  counts replicas(uint64_t last) {
    return each(last, [](const group_board& x) { return x.size(); });
  }
  counts leaders(uint64_t last) {
    return each(last, [](const group_board& x) { return x.led(); });
  }
  void set_paused(bool is_paused) {
    must(
      submit<uint64_t>(1, cluster::node_command{is_paused ? cluster::node_verb::pause_balance
                                                          : cluster::node_verb::resume_balance}));
  }

private:
  template <class F>
  counts each(uint64_t last, const F& count) {
    pass(15s);
    counts found;
    for (uint64_t key = 1; key <= last; ++key)
      found.push_back(count(node_of(key).parts().reports->board));
    return found;
  }
};

bool differ_by_two_at_most(const counts& x) {
  return std::ranges::max(x) - std::ranges::min(x) <= 2;
}

/// The nodes 1 and 2 are in one zone, 3 and 4 in the next, and so on.
void in_pairs(node_options& x) { x.zone = "z" + std::to_string((key_of(x) + 1) / 2); }

} // namespace

TEST_CASE("nodes that join get their share, and then nothing moves or wakes") {
  balanced_cluster x{3};
  x.begin_many(30);
  for (const uint64_t key : {4U, 5U, 6U})
    x.run(key);
  CHECK(x.replicas(6) == counts(6, 15));
  CHECK(differ_by_two_at_most(x.leaders(6)));
  const auto version = x.books(1).version();
  const auto terms = x.virtual_nodes::leaders().size();
  for (int seconds = 0; seconds < 600; seconds += 2) {
    x.pass(2s);
    REQUIRE(x.at(1 + static_cast<uint64_t>(seconds) / 2 % 6).counters().awake_groups
            <= 1); // The catalog.
  }
  CHECK(x.books(1).version() == version);
  CHECK(x.virtual_nodes::leaders().size() == terms);
  CHECK(x.add(x.find(6, "tally/0")) == 2);
}

TEST_CASE("leaders even out after a rolling restart, among the nodes of the highest priority") {
  for (const bool has_low_priority : {false, true}) {
    balanced_cluster x{3, 1, [=](node_options& options) {
                         options.priority = has_low_priority && key_of(options) == 3 ? 50 : 100;
                       }};
    x.begin_many(30);
    for (const uint64_t key : {1U, 2U, 3U}) {
      x.stop(key);
      x.run(key);
      x.pass(2s);
    }
    auto leaders = x.leaders(3);
    if (has_low_priority) {
      CHECK(leaders.back() == 0);
      leaders.pop_back();
    }
    CHECK(differ_by_two_at_most(leaders));
  }
}

TEST_CASE("a pause, the option and a short disk keep replicas where they are") {
  bool balances = true;
  balanced_cluster x{3, 1, [&](node_options& options) { options.balance = balances; }};
  x.begin_many(8);
  x.set_paused(true);
  x.run(4);
  CHECK(x.replicas(4) == counts{8, 8, 8, 0});
  const auto plan = x.must(x.submit<cluster::balance_report>(4, cluster::balance_request{}));
  CHECK((plan.moves.count == 6 && plan.obstacle.find("paused") != std::string::npos));

  balances = false;
  x.stop(2);
  x.run(2);
  x.set_paused(false);
  CHECK(x.replicas(4) == counts{8, 8, 8, 0});

  auto& disk = *x.node_of(4).parts().node->metrics;
  disk.disk_size_bytes = 1000;
  disk.disk_free_bytes = 99;
  balances = true;
  x.stop(2);
  x.run(2);
  x.pass(1s);
  x.add(x.begin(1, "tally/new"));
  CHECK(x.replicas(4) == counts{9, 9, 9, 0});
  disk.disk_free_bytes = 500;
  CHECK(x.replicas(4).back() == 6);
}

TEST_CASE("chosen nodes keep their replicas, and get them back after a drain") {
  balanced_cluster x{5};
  for (int i = 0; i < 6; ++i)
    x.add(x.begin(1, "tally/" + std::to_string(i), {1, 2, 3}));
  CHECK(x.replicas(5) == counts{6, 6, 6, 0, 0});
  x.must(x.at(1).drain(node_id{3}));
  CHECK(x.replicas(5).at(2) == 0);
  x.must(x.at(1).keep(node_id{3}));
  CHECK(x.replicas(5) == counts{6, 6, 6, 0, 0});
  x.must(x.at(1).configure("tally/0", {.nodes = std::set{node_id{4}, node_id{5}, node_id{1}}}));
  CHECK(x.comes_to(1, "tally/0", {1, 4, 5}));
  for (int i = 0; i < 6; ++i)
    x.must(x.at(1).configure("tally/" + std::to_string(i), {.nodes = std::set<node_id>{}}));
  CHECK(std::ranges::min(x.replicas(5)) == 3);
}

TEST_CASE("the loss of one zone of three costs no group its majority") {
  bool has_zones = false;
  balanced_cluster x{6, 1, [&](node_options& options) {
                       if (has_zones)
                         in_pairs(options);
                     }};
  x.begin_many(12);
  x.set_paused(true);
  has_zones = true;
  for (uint64_t key = 1; key <= 6; ++key) {
    x.stop(key);
    x.run(key);
    x.pass(2s);
  }
  x.add(x.begin(1, "tally/12"));
  CHECK(cluster::critical_zone(*x.books(1).all(), x.books(1).find("tally/12")->voters()).empty());
  CHECK(zone_risks::of(x.node_of(1).view(), 0).count != 0);
  x.set_paused(false);
  CHECK(differ_by_two_at_most(x.replicas(6)));
  CHECK(zone_risks::of(x.node_of(1).view(), 0).count == 0);
  x.crash(1);
  x.crash(2);
  for (int i = 0; i <= 12; ++i)
    CHECK(x.add(x.find(3, "tally/" + std::to_string(i))) == 2);
  x.pass(15s);
  x.must(x.at(3).close_group("tally/0")); // The catalog works, too.
}

TEST_CASE("four nodes in three zones give the catalog three voters, and a drain keeps the zones") {
  balanced_cluster x{4, 1, [](node_options& options) {
                       options.zone = "z" + std::to_string(std::max<uint64_t>(key_of(options), 2));
                     }};
  x.begin_many(6);
  CHECK(x.replicas(4) == counts{3, 3, 6, 6});
  CHECK(catalog_voters::of(x.node_of(3).view()).all.size() == 3);
  x.must(x.at(3).drain(node_id{1}));
  CHECK(x.replicas(4) == counts{0, 6, 6, 6});
  CHECK(zone_risks::of(x.node_of(3).view(), 0).count == 0);
}

TEST_CASE("the replicas of a group and of a kind change while they run") {
  balanced_cluster x{5};
  x.begin_many(5);
  const auto handle = x.find(2, "tally/0");
  uint64_t added = 1;
  const auto reaches = [&](const std::string& name, size_t voters) {
    for (int i = 0; i < 100; ++i, x.advance(100ms)) {
      CHECK(x.add(handle) == ++added);
      if (const auto group = x.books(1).find(name);
          !group->is_moving() && group->places.size() == voters)
        return true;
    }
    return false;
  };
  for (const uint64_t replicas : {5U, 1U, 3U}) {
    x.must(x.at(1).configure("tally/0", {.replicas = replicas}));
    CHECK(reaches("tally/0", replicas));
  }
  x.must(x.at(3).configure("tally", {.replicas = 5}));
  x.add(x.begin(1, "tally/later"));
  CHECK(x.replicas(5) == counts(5, 6));
  CHECK(is_refused_with(x.at(1).configure("nothing", {.replicas = 3}), "no kind 'nothing'"));
  CHECK(is_refused_with(x.at(1).configure("tally/0", {}), "nothing to change"));
  CHECK(is_refused_with(x.at(1).configure("tally/0", {.unset = {"tick-ms"}}), "no setting"));
  CHECK(is_refused_with(x.at(1).configure("tally/0", {.nodes = std::set{node_id{9}}}), "node 9"));
}

TEST_CASE("a group's settings change without an election") {
  balanced_cluster x{3};
  const auto first_handle = x.begin(1, "tally/a");
  x.add(first_handle);
  const auto terms = x.virtual_nodes::leaders().size();
  const auto has_snapshot = [&] {
    return x.status(x.must(x.at(1).group("tally/a"))).snapshot != 0;
  };
  const auto handle = x.find(1, "tally/a");
  x.must(x.at(1).configure("tally", {.settings = {{"sessions-max", 1}, {"snapshot-entries", 5}}}));
  x.pass(1s);
  CHECK_FALSE(x.try_add(handle).ok()); // The first handle has the only session.
  x.must(x.at(1).configure("tally/a", {.unset = {"sessions-max"}}));
  x.pass(1s);
  for (int i = 0; i < 6; ++i)
    x.add(handle);
  x.pass(1s);
  CHECK(has_snapshot());
  CHECK(x.virtual_nodes::leaders().size() == terms);
}

TEST_SUITE_END();

} // namespace caucus::testing
