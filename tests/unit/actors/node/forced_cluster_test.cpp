// A cluster that begins with what its last surviving node has.

#include "tests/support/virtual_cluster.hpp"
#include "tests/unit/actors/node/new_cluster_fixture.hpp"

namespace caucus::testing::new_cluster {

TEST_CASE("a forced node keeps all it has and is the only member, in a later term") {
  memory_disk disk;
  make_old(disk);
  const auto options = options_of({1});
  REQUIRE(force(disk, options).ok());
  auto node = open(disk, options);
  const auto& group = node.found.groups.front();
  REQUIRE_FALSE(group.damaged);
  CHECK(group.last == index_t{6});
  CHECK(group.hard == raft::hard_state{term_t{5}, node_id{1}, index_t{3}});
  CHECK(group.descriptor.members == founding_members(options));
  REQUIRE(group.configurations.size() == 1);
  CHECK(group.configurations.front().id == index_t{6});
  CHECK(*group.configurations.front().members == founding_members(options));
  REQUIRE(group.tail.size() == 6);
  CHECK(group.tail.back()->id == raft::entry_id{index_t{6}, term_t{5}});
  CHECK(group.tail.back()->wall_ns == 5);
  CHECK(group.tail[4]->id == raft::entry_id{index_t{5}, term_t{4}});
  CHECK(node.found.founding.members.starts_with("1 from its own state"));
  CHECK(node.found.peers.empty());
}

TEST_CASE("the entry that makes a node alone has the time of the last thing before it") {
  backup from{100};
  memory_disk disk;
  REQUIRE(restore(disk, from, options_of({1, 2, 3})).ok());
  REQUIRE(force(disk, options_of({1})).ok());
  auto node = open(disk, options_of({1}));
  REQUIRE(node.found.groups.front().tail.size() == 1); // Behind the snapshot.
  CHECK(node.found.groups.front().tail.back()->wall_ns == 99);
}

TEST_CASE("a group whose log is damaged isn't forced, and the others are") {
  memory_disk disk;
  make_old(disk);
  const auto lost = hash_group("lost", 1);
  {
    auto node = open(disk, options_of({1, 2, 3}));
    node.log->add(persistence::group_descriptor{lost, 1, "lost", replica_uid{2},
                                                founding_members(options_of({1, 2, 3}))});
    raft::persist_batch batch;
    batch.entries.push_back(entry_at(1, 1, "what rots"));
    node.log->add(lost, batch);
    REQUIRE(node.log->commit(true).ok());
    batch.entries.assign(1, entry_at(2, 1)); // So that the one before is no torn tail.
    node.log->add(lost, batch);
    REQUIRE(node.log->commit(true).ok());
  }
  disk.kill();
  const auto segment = disk.names().back();
  const auto bytes = disk.content(segment);
  const std::string_view text{reinterpret_cast<const char*>(bytes.data()), bytes.size()};
  disk.overwrite(segment, text.find("what rots"), std::as_bytes(std::span{"WHAT", 4}));
  REQUIRE(force(disk, options_of({1})).ok());
  auto node = open(disk, options_of({1}));
  REQUIRE(node.found.groups.size() == 2);
  for (const auto& group : node.found.groups) {
    CHECK(group.damaged.has_value() == (group.descriptor.group == lost));
    CHECK(group.descriptor.members
          == founding_members(options_of(
            group.descriptor.group == lost ? std::set<uint64_t>{1, 2, 3} : std::set<uint64_t>{1})));
  }
}

TEST_CASE("a node that was forced beside a damaged group starts, then and later") {
  bool is_alone = false;
  bool is_forced = false;
  virtual_cluster nodes{{.adjust = [&](node_options& x) {
    if (is_alone)
      x.members = {{x.id, x.members.at(x.id)}};
    x.force_new_cluster = is_forced;
  }}};
  nodes.start_all();
  std::map<uint64_t, group_actor> others;
  for (uint64_t id = 1; id <= 3; ++id)
    others[id] = *nodes.node_of(id).groups().create_group("other", nodes.machine());
  REQUIRE(nodes.run_until([&] { return nodes.virtual_nodes::leader(others) != 0; }));
  recording_client client{nodes.system()};
  client.propose(others[1], "what rots");
  REQUIRE(nodes.run_until([&] { return client.committed() == 1; }));
  client.propose(others[1], "so that it is no torn tail");
  REQUIRE(nodes.run_until([&] { return client.committed() == 2; }));
  REQUIRE(nodes.run_until([&] { return nodes.status(1).commit != 0; }));
  for (uint64_t id = 1; id <= 3; ++id)
    nodes.stop(id);
  auto& disk = nodes.disk(1);
  for (const auto& segment : disk.names()) {
    const auto bytes = disk.content(segment);
    const std::string_view text{reinterpret_cast<const char*>(bytes.data()), bytes.size()};
    if (const auto at = text.find("what rots"); at != std::string_view::npos)
      disk.overwrite(segment, at, std::as_bytes(std::span{"WHAT", 4}));
  }
  is_alone = true;
  for (const bool is_first : {true, false}) {
    is_forced = is_first;
    const auto started = nodes.start(1);
    REQUIRE_MESSAGE(started.ok(), started.reason().what);
    REQUIRE(nodes.run_until([&] { return nodes.status(1).role == "leader"; }));
    CHECK_FALSE(nodes.node_of(1).groups().create_group("other", nodes.machine()).ok());
    nodes.stop(1);
  }
}

TEST_CASE("a node that the others' removal left alone can still begin a cluster of its own") {
  memory_disk disk;
  make_old(disk);
  {
    auto node = open(disk, options_of({1, 2, 3}));
    raft::persist_batch batch;
    auto alone = std::make_shared<raft::entry>(*entry_at(6, 4));
    alone->body = {.kind = raft::entry_kind::configuration,
                   .payload = shared_bytes::copy_of(
                     membership::encode_payload(founding_members(options_of({1}))))};
    batch.entries.push_back(std::move(alone));
    node.log->add(hash_group(name, 1), batch);
    REQUIRE(node.log->commit(true).ok());
  }
  CHECK(force(disk, options_of({1})).ok());
}

/// What a forced node's log says once another has joined it.
void join_second(opened_node& node) {
  raft::persist_batch second;
  auto joined = std::make_shared<raft::entry>(*entry_at(7, 5));
  joined->body = {.kind = raft::entry_kind::configuration,
                  .payload = shared_bytes::copy_of(
                    membership::encode_payload(founding_members(options_of({1, 2}))))};
  second.entries.push_back(std::move(joined));
  node.log->add(hash_group(name, 1), second);
  REQUIRE(node.log->commit(true).ok());
}

TEST_CASE("a node that is forced again goes on with the members that have joined it since") {
  memory_disk disk;
  make_old(disk);
  auto options = options_of({1});
  REQUIRE(*force(disk, options));
  auto first = open(disk, options);
  join_second(first);
  const auto founding = first.found.founding;
  first = {};
  for (const auto& members : {std::set<uint64_t>{1}, std::set<uint64_t>{1, 2, 3}}) {
    const auto again = force(disk, options_of(members));
    REQUIRE(again.ok());
    CHECK_FALSE(*again);
    auto node = open(disk, options);
    CHECK(node.found.founding == founding);
    CHECK(node.found.groups.front().last == index_t{7});
    CHECK(*node.found.groups.front().configurations.back().members
          == founding_members(options_of({1, 2})));
  }
}

TEST_CASE("another node of a forced cluster can be forced, and names only itself") {
  memory_disk disk;
  make_old(disk);
  {
    auto node = open(disk, options_of({1}));
    node.log->add(membership::founded_by({node_id{11}}, {7, "its own state (start 3)"}));
    REQUIRE(node.log->commit(true).ok());
  }
  const auto refused = force(disk, options_of({1, 2}));
  REQUIRE_FALSE(refused.ok());
  CHECK(refused.reason().what.find("name only this node in --members") != std::string::npos);
  CHECK(*force(disk, options_of({1})));
}

TEST_CASE("two nodes that are forced, and one that is forced again, are of different clusters") {
  std::set<uint64_t> foundings;
  auto options = options_of({1});
  for (uint64_t directory : {0xd1, 0xd2}) {
    memory_disk disk;
    make_old(disk, directory);
    REQUIRE(force(disk, options).ok());
    {
      auto node = open(disk, options);
      foundings.insert(node.found.founding.id.value());
      join_second(node); // It is lost as well.
      const auto& text = node.found.founding.members;
      options.force_again = std::stoull(text.substr(text.find("(start ") + 7));
    }
    CHECK(*force(disk, options));
    CHECK_FALSE(*force(disk, options)); // However long that option stays, too.
    foundings.insert(open(disk, options).found.founding.id.value());
  }
  CHECK(foundings.size() == 4);
}

TEST_CASE("a node without state, and one that is alone already, isn't forced") {
  memory_disk empty;
  auto nothing = force(empty, options_of({1}));
  REQUIRE_FALSE(nothing.ok());
  CHECK(nothing.reason().code == errc::not_found);
  CHECK(empty.names().empty());
  memory_disk disk;
  {
    auto node = open(disk, options_of({1}));
    node.log->add(persistence::group_descriptor{hash_group(name, 1), 1, name, replica_uid{1},
                                                founding_members(options_of({1}))});
    REQUIRE(node.log->commit(true).ok());
  }
  auto again = force(disk, options_of({1}));
  REQUIRE_FALSE(again.ok());
  CHECK(again.reason().code == errc::already_exists);
}

TEST_CASE("a member with an empty log isn't forced") {
  memory_disk disk;
  {
    auto node = open(disk, options_of({1, 2, 3}));
    node.log->add(persistence::group_descriptor{hash_group(name, 1), 1, name, replica_uid{1},
                                                founding_members(options_of({1, 2, 3}))});
    REQUIRE(node.log->commit(true).ok());
  }
  const auto forced = force(disk, options_of({1}));
  REQUIRE_FALSE(forced.ok());
  CHECK(forced.reason().code == errc::not_found);
}

} // namespace caucus::testing::new_cluster
