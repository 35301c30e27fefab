// Properties of the balancing rules, on generated clusters.

#include "actors/cluster/rules/balance_survey.hpp"
#include "base/rng.hpp"
#include "tests/support/speed.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <utility>

namespace caucus::cluster {

TEST_SUITE_BEGIN("cluster/balance_rule");

namespace {

constexpr uint32_t generated_kinds = 3;

/// The groups lie on the first `used` nodes only. `is_plain`: nothing restricts the rules.
balance_view generate(rng& random, size_t nodes, size_t used, size_t groups, bool is_plain) {
  balance_view view;
  const auto zones = is_plain ? nodes : 1 + random.below(5);
  const auto is_odd = [&](uint32_t percent) { return !is_plain && random.chance(percent); };
  for (size_t i = 0; i < nodes; ++i) {
    view.nodes.push_back({.zone = static_cast<uint16_t>(is_plain ? i : random.below(zones)),
                          .priority = static_cast<uint8_t>(is_odd(20) ? random.below(100) : 100),
                          .is_available = !is_odd(4),
                          .has_room = !is_odd(8)});
    for (uint32_t kind = 0; kind < generated_kinds; ++kind)
      view.nodes.back().offers.push_back(!is_odd(10));
  }
  for (size_t i = 0; i < groups; ++i) {
    balance_group group{.kind = static_cast<uint32_t>(i % generated_kinds),
                        .may_move = !is_odd(5),
                        .may_transfer = !is_odd(5)};
    const auto replicas = std::min<size_t>(is_odd(30) ? 1 + random.below(7) : 3, used);
    while (group.voters.size() < replicas)
      if (const auto x = static_cast<node_number>(random.below(used));
          std::ranges::count(group.voters, x) == 0)
        group.voters.push_back(x);
    if (is_odd(10))
      group.chosen = {group.voters.back()};
    group.leader = std::ranges::min(group.voters);
    view.groups.push_back(std::move(group));
  }
  return view;
}

/// The voters that are left after the loss of the worst zone.
size_t survivors_of(const balance_view& view, const balance_group& group) {
  std::map<uint16_t, size_t> shares;
  size_t most = 0;
  for (const auto x : group.voters)
    most = std::max(most, ++shares[view.nodes[x].zone]);
  return group.voters.size() - most;
}

bool move_is_safe(balance_view& view, const balance_step& x) {
  auto& group = view.groups[x.group];
  const auto& to = view.nodes[x.to];
  const auto survivors = survivors_of(view, group);
  const bool is_allowed =
    group.may_move && to.is_available && to.has_room && to.offers[group.kind]
    && std::ranges::count(group.chosen, x.from) == 0 && std::ranges::count(group.voters, x.to) == 0
    && std::ranges::count(group.voters, x.from) == 1
    && std::ranges::all_of(group.voters,
                           [&](auto voter) { return view.nodes[voter].is_available; });
  std::ranges::replace(group.voters, x.from, x.to);
  group.leader = group.leader == x.from ? group.voters.front() : group.leader;
  return is_allowed && survivors_of(view, group) >= survivors;
}

bool transfer_is_allowed(balance_view& view, const balance_step& x) {
  auto& group = view.groups[x.group];
  const auto& to = view.nodes[x.to];
  return std::exchange(group.leader, x.to) == x.from && group.may_transfer && to.is_available
         && to.priority != 0 && std::ranges::count(group.voters, x.to) == 1
         && std::ranges::all_of(
           group.voters, [&](auto voter) { return view.nodes[voter].priority <= to.priority; });
}

struct node_shares {
  std::vector<uint64_t> replicas;
  std::vector<uint64_t> leaders;
  uint64_t crowding = 0; ///< Pairs of a group's voters in one zone.

  explicit node_shares(const balance_view& view)
    : replicas(view.nodes.size()), leaders(view.nodes.size()) {
    for (const auto& group : view.groups) {
      ++leaders[group.leader];
      for (const auto x : group.voters) {
        ++replicas[x];
        for (const auto other : group.voters)
          crowding += other < x && view.nodes[other].zone == view.nodes[x].zone ? 1 : 0;
      }
    }
  }
};

uint64_t squares_of(const std::vector<uint64_t>& all) {
  uint64_t sum = 0;
  for (const auto x : all)
    sum += x * x;
  return sum;
}

/// Takes rounds until none is planned. Each has to lower a number, so no state comes twice.
/// @returns the number of replicas that have moved.
size_t converge(balance_view& view) {
  constexpr int rounds_max = 30;
  size_t moves = 0;
  for (int round = 0; round < rounds_max; ++round) {
    const node_shares before{view};
    const auto replicas = plan_replicas(view);
    REQUIRE(std::ranges::all_of(replicas, [&](const auto& x) { return move_is_safe(view, x); }));
    const node_shares moved{view};
    const auto leaders = plan_leaders(view);
    REQUIRE(
      std::ranges::all_of(leaders, [&](const auto& x) { return transfer_is_allowed(view, x); }));
    if (replicas.empty() && leaders.empty())
      return moves;
    moves += replicas.size();
    REQUIRE((replicas.empty()
             || std::pair{moved.crowding, squares_of(moved.replicas)}
                  < std::pair{before.crowding, squares_of(before.replicas)}));
    REQUIRE((leaders.empty() || squares_of(node_shares{view}.leaders) < squares_of(moved.leaders)));
  }
  FAIL("the plans don't end");
  return moves;
}

bool is_within_a_tenth(const std::vector<uint64_t>& loads) {
  uint64_t sum = 0;
  for (const auto x : loads)
    sum += x;
  return std::ranges::all_of(loads, [&](uint64_t x) {
    return 10 * x * loads.size() >= 9 * sum && 10 * x * loads.size() <= 11 * sum;
  });
}

} // namespace

TEST_CASE("the rules converge on any cluster, and no step lowers a group's safety") {
  for (uint64_t seed = 1; seed <= 1000; ++seed) {
    CAPTURE(seed);
    rng random{seed};
    const auto nodes = 1 + random.below(seed % 10 == 0 ? 128 : 12);
    auto view =
      generate(random, nodes, 1 + random.below(nodes), random.below(8 * nodes + 40), false);
    converge(view);
  }
}

TEST_CASE("a cluster that grows ends even, with hardly more moves than it needs") {
  for (const auto& nodes : {std::pair<size_t, size_t>{3, 6}, {3, 4}, {5, 9}, {100, 128}}) {
    const auto before = nodes.first;
    const auto after = nodes.second;
    CAPTURE(after);
    rng random{after};
    auto view = generate(random, after, before, std::max<size_t>(1000, 40 * after), true);
    uint64_t fewest = 0;
    for (const auto load : node_shares{view}.replicas)
      fewest += load - std::min<uint64_t>(load, 3 * view.groups.size() / after);
    CHECK(10 * converge(view) <= 11 * fewest);
    CHECK(is_within_a_tenth(node_shares{view}.replicas));
    CHECK(is_within_a_tenth(node_shares{view}.leaders));
  }
}

TEST_CASE("with three zones, every group ends with a majority outside each zone") {
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    rng random{seed};
    const auto nodes = 3 + random.below(20);
    auto view = generate(random, nodes, nodes, 100, true);
    for (size_t i = 0; i < nodes; ++i)
      view.nodes[i].zone = static_cast<uint16_t>(i < 3 ? i : random.below(3));
    converge(view);
    CHECK(
      std::ranges::all_of(view.groups, [&](const auto& x) { return survivors_of(view, x) == 2; }));
  }
}

TEST_CASE("one round over 100,000 groups on 128 nodes takes under a second") {
  rng random{1};
  node_list all;
  std::map<uint64_t, node_load> loads;
  for (uint64_t id = 1; id <= 128; ++id) {
    all.nodes[id] = {
      .state = node_state::active, .kinds = {"a"}, .traits = {std::to_string(id % 3)}};
    loads[id] = {.priority = 100, .is_ready = true};
  }
  group_records groups;
  for (const auto& x : generate(random, 128, 64, 100'000, true).groups) {
    group_record record{.generation = make_directory_mark(1) + 1, .replicas = 3};
    for (const auto voter : x.voters)
      record.places.push_back({.node = voter + uint64_t{1}});
    groups.emplace_back("a/" + std::to_string(groups.size()),
                        std::make_shared<group_record>(record));
    loads[x.leader + uint64_t{1}].led_groups.push_back(load_key(groups.back().first));
  }
  const auto began = std::chrono::steady_clock::now();
  const auto view = make_balance_view(all, groups, loads);
  CHECK(plan_replicas(view).size() == groups.size());
  CHECK(plan_leaders(view).size() > 10'000);
  const auto took = std::chrono::steady_clock::now() - began;
  MESSAGE("one round: ", took / std::chrono::milliseconds{1}, " ms");
  testing::check_speed(took, std::chrono::seconds{1});
}

TEST_SUITE_END();

} // namespace caucus::cluster
