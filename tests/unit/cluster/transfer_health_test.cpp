// What nodes report about a group while its leadership is transferred.

#include "actors/cluster/health/health_view.hpp"
#include "tests/unit/cluster/placed_cluster.hpp"

namespace caucus::testing {

namespace {

/// Three nodes with one group, whose leader has just been asked to hand over to `target`.
struct transferring_cluster : placed_cluster {
  static constexpr std::array<uint64_t, 3> ids{1, 2, 3};
  std::string group = "tally/a";
  uint64_t source = 0;
  uint64_t target = 0;

  explicit transferring_cluster(uint64_t seed)
    : placed_cluster{3, seed, [](node_options& x) { x.balance = false; }} {
    add(begin(1, group));
    advance(std::chrono::seconds{5});
    source = reported_leader(1);
    target = source % 3 + 1;
    caf::anon_send(must(at(source).group(group)), transfer_leadership{target});
  }

  report_context& reports(uint64_t id) { return *node_of(id).parts().reports; }
  bool is_ready(uint64_t id) { return reports(id).unready.look_for_readiness(0).all == 0; }
  uint64_t reported_leader(uint64_t id) {
    return reports(id).replicas.find(group).value_or(replica_facts{}).leader.value();
  }

  /// The verdict of a node that has all reports of this moment.
  health_verdict judge() {
    cluster::health_evidence evidence;
    for (const auto id : ids) {
      cluster::health_page page;
      page.host.storage = books(1).all()->find(id)->storage.id;
      page.replicas = reports(id).replicas.read({}, SIZE_MAX);
      evidence.add_page(node_id{id}, std::move(page));
    }
    const cluster::health_view view{node_id{1}, 0, evidence, books(1)};
    return judge_health(view.facts_of(group).value_or(group_facts{}));
  }
};

} // namespace

TEST_CASE("a transfer leaves all nodes ready, and isn't reported as a fault of the network") {
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    CAPTURE(seed);
    transferring_cluster x{seed};
    std::set<uint64_t> unready_nodes;
    std::set<std::string_view> reasons;
    while (x.step()) {
      for (const auto id : transferring_cluster::ids)
        if (!x.is_ready(id))
          unready_nodes.insert(id);
      const auto verdict = x.judge();
      reasons.insert(verdict.reasons.begin(), verdict.reasons.end());
    }
    CHECK(unready_nodes.empty());
    CHECK(!reasons.contains("no_majority"));
    CHECK(!reasons.contains("cut_off_from_leader"));
    for (const auto id : transferring_cluster::ids)
      CHECK(x.reported_leader(id) == x.target);
    CHECK(x.judge() == health_verdict{});
  }
}

TEST_CASE("a transfer that elects nobody is reported after one election timeout") {
  transferring_cluster x{1};
  x.network().silence(node_id{6 - x.source - x.target}, node_id{x.target}); // Its vote is lost.
  while (x.reports(x.source).board.find(x.group)->leader != 0)
    REQUIRE(x.step());
  for (const auto from : transferring_cluster::ids)
    for (const auto to : transferring_cluster::ids)
      x.network().silence(node_id{from}, node_id{to});
  x.crash(x.target);
  CHECK(x.is_ready(x.source));
  const auto& options = x.node_of(x.source).parts().node->options;
  x.advance(std::chrono::milliseconds{(options.election_ticks + 1) * options.tick_ms});
  CHECK(!x.is_ready(x.source));
  CHECK(x.reported_leader(x.source) == 0);
}

} // namespace caucus::testing
