// With whom a group begins: the same on every node, whatever list it was started with.

#include "actors/node/startup/group_founding.hpp"

#include "tests/support/virtual_cluster.hpp"

#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

std::set<node_id> nodes(uint64_t first, uint64_t last) {
  std::set<node_id> ids;
  for (auto id = first; id <= last; ++id)
    ids.insert(node_id{id});
  return ids;
}

node_options listing(uint64_t self, const std::set<node_id>& members) {
  node_options x;
  x.id = node_id{self};
  for (auto id : members)
    x.members[id] = {"host" + std::to_string(id.value()), 7101};
  return x;
}

persistence::recovered_group founded_group(const std::set<node_id>& members) {
  persistence::recovered_group x;
  x.descriptor.members = founding_members(listing(1, members));
  return x;
}

} // namespace

TEST_CASE("a founder's new group begins with the recorded founders") {
  const auto founding = membership::founded_by(nodes(1, 3));
  const auto old_group = founded_group(nodes(1, 3));
  const std::vector lists{nodes(1, 3), nodes(1, 2), nodes(1, 1), nodes(1, 5)};
  for (const auto& list : lists) {
    const auto members = members_of_new_group(founding, listing(1, list), {old_group});
    CHECK(members == old_group.descriptor.members); // Those left out of the list have addresses.
  }
  auto moved = listing(1, nodes(1, 2));
  moved.members[node_id{2}] = {"elsewhere", 7};
  const auto members = members_of_new_group(founding, moved, {old_group});
  CHECK(members.addresses.at(node_id{2}) == endpoint{"elsewhere", 7});
}

TEST_CASE("who has joined begins a group without members") {
  const auto founding = membership::founded_by(nodes(1, 3));
  CHECK(members_of_new_group(founding, listing(4, nodes(1, 4)), {}).voters.empty());
  auto replaced = listing(3, nodes(1, 3)); // Its first directory is lost.
  replaced.join = true;
  CHECK(members_of_new_group(founding, replaced, {}).voters.empty());
  const auto old_group = founded_group(nodes(1, 3));
  CHECK(members_of_new_group(founding, replaced, {old_group}).voters == nodes(1, 3));
}

TEST_CASE("the founders are known from whatever has them all") {
  const auto many = nodes(1, 100);
  const auto founding = membership::founded_by(many);
  REQUIRE(founding.members.find("...") != std::string::npos); // It names only the first.
  CHECK(find_founders(founding, listing(1, many), {}) == many);
  CHECK(find_founders(founding, listing(1, nodes(1, 99)), {founded_group(many)}) == many);
  CHECK(find_founders(founding, listing(1, nodes(1, 99)), {}).empty());
  const auto restored = membership::founded_by(nodes(1, 3), {7, "backup 07"});
  CHECK(find_founders(restored, listing(1, nodes(1, 4)), {}) == nodes(1, 3));
}

TEST_CASE("founders are asked for lost directories although the list leaves them out") {
  const auto founding = membership::founded_by(nodes(1, 3));
  CHECK(who_may_know(founding, listing(1, nodes(1, 1)), {}) == nodes(2, 3));
  CHECK(who_may_know(founding, listing(4, nodes(1, 5)), {})
        == std::set{node_id{1}, node_id{2}, node_id{3}, node_id{5}});
}

TEST_CASE("nodes with different lists go on, and begin a new group alike") {
  std::map<uint64_t, std::set<node_id>> lists;
  virtual_cluster cluster{{.nodes = 4,
                           .adjust =
                             [&](node_options& x) {
                               const auto& list = lists[x.id.value()];
                               std::erase_if(x.members,
                                             [&](auto& one) { return !list.contains(one.first); });
                             },
                           .is_one_cluster = false}};
  const auto start_three = [&] {
    for (uint64_t id = 1; id <= 3; ++id)
      REQUIRE(cluster.start(id).ok());
    REQUIRE(cluster.run_until([&] { return cluster.leader() != 0; }));
  };
  for (uint64_t id = 1; id <= 3; ++id)
    lists[id] = nodes(1, 3);
  start_three();
  recording_client client{cluster.system()};
  client.propose(cluster.group(1), "x");
  REQUIRE(cluster.run_until([&] { return client.committed() == 1; }));
  for (uint64_t id = 1; id <= 3; ++id)
    cluster.stop(id);

  lists = {{1, nodes(1, 1)}, {2, nodes(1, 4)}, {3, {node_id{3}, node_id{4}}}};
  start_three();
  CHECK(cluster.log(2).count("event=listed_without_being_member nodes=4") == 1);
  CHECK(cluster.log(1).count("event=listed_without_being_member") == 0);
  std::vector<group_actor> later;
  for (uint64_t id = 1; id <= 3; ++id) {
    auto made = cluster.node_of(id).groups().create_group("later", cluster.machine());
    REQUIRE(made.ok());
    later.push_back(*made);
  }
  for (const auto& group : later) {
    REQUIRE(cluster.run_until([&] { return cluster.status(group).leader != 0; }));
    client.propose(group, "y");
  }
  REQUIRE(cluster.run_until([&] { return client.committed() == 4; }));
  for (const auto& group : later)
    CHECK(cluster.run_until([&] { return cluster.status(group).machine == "{\"count\":3}"; }));
}

} // namespace caucus::testing
