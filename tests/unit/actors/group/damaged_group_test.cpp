// A node that has lost one group, and how it gets it back while all its others run.

#include "persistence/log/wal.hpp"
#include "tests/support/virtual_cluster.hpp"

#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

/// Three nodes with a second group, "other", of which node 3 has a rotten entry.
struct damaged_cluster : virtual_cluster {
  explicit damaged_cluster(bool is_full = false)
    : virtual_cluster{{.adjust = [this](node_options& x) {
        if (!begins_anew.empty() && x.id == node_id{3})
          x.begin_anew = {begins_anew};
      }}} {
    start_all();
    for (uint64_t id = 1; id <= 3; ++id)
      others[id] = *node_of(id).groups().create_group("other", machine());
    REQUIRE(run_until([&] { return virtual_nodes::leader(others) != 0; }));
    propose("what rots");
    propose("so that it is no torn tail");
    REQUIRE(run_until([&] { return status(others[3]).applied == status(others[1]).applied; }));
    stop(3);
    others.erase(3);
    auto& rotten = disk(3);
    for (const auto& segment : rotten.names()) {
      const auto bytes = rotten.content(segment);
      const std::string_view text{reinterpret_cast<const char*>(bytes.data()), bytes.size()};
      if (const auto at = text.find("what rots"); at != std::string_view::npos)
        rotten.overwrite(segment, at, std::as_bytes(std::span{"WHAT", 4}));
    }
    if (is_full)
      rotten.on_call([](const disk_call& call) -> std::optional<error> {
        if (call.kind != disk_call::kind::allocate)
          return std::nullopt;
        return error{errc::no_space, "the disk is full"};
      });
    REQUIRE(start(3).ok());
  }

  /// Until it is committed: who has just come to lead may refuse.
  template <class Ask>
  void insist(Ask ask) {
    REQUIRE(run_until([&] {
      const auto position = ask(others.at(virtual_nodes::leader(others)));
      return run_until([&] { return client.at(position).has_value(); })
             && client.at(position)->kind == outcome_kind::committed;
    }));
  }
  void propose(const std::string& command) {
    insist([&](const group_actor& leading) { return client.propose(leading, command); });
  }
  void change(member_change_kind kind) {
    insist([&](const group_actor& leading) {
      return client.request(
        leading, change_members{.changes = {{.kind = kind, .node = 3, .address = "memory:3"}}});
    });
  }

  /// As the refusal to open the group names it.
  void permit_to_begin_anew() {
    const auto told = node_of(3).groups().create_group("other", machine()).reason().what;
    const auto permission = told.find("other@");
    REQUIRE(permission != std::string::npos);
    begins_anew = told.substr(permission, told.find(',', permission) - permission);
  }
  /// What a crash leaves after the first record of the new beginning. Node 3 is stopped.
  void write_only_descriptor() {
    const auto directory = *disk(3).open();
    auto opened =
      persistence::wal::open(*directory, {hash_cluster_name(node_options{}.cluster), node_id{3}});
    REQUIRE_MESSAGE(opened.ok(), opened.reason().what);
    opened->log->add(persistence::group_descriptor{
      hash_group("other", 1), 1, "other", replica_uid{opened->recovery.boot.value()}, {}});
    REQUIRE(opened->log->commit(true).ok());
  }
  void end(uint64_t id) {
    others.erase(id);
    stop(id);
  }
  void open(uint64_t id) {
    REQUIRE(start(id).ok());
    const auto opened = node_of(id).groups().create_group("other", machine());
    REQUIRE_MESSAGE(opened.ok(), opened.reason().what);
    others[id] = *opened;
  }

  std::string begins_anew;
  std::map<uint64_t, group_actor> others;
  recording_client client{system()};
};

} // namespace

TEST_CASE("what a start on a full disk can't save of a damaged group is saved once there is room") {
  damaged_cluster nodes{true};
  nodes.advance(std::chrono::seconds{2});
  CHECK(nodes.log(3).count("event=damaged_groups_saved") == 0);
  nodes.disk(3).on_call({});
  CHECK(nodes.run_until([&] { return nodes.log(3).count("event=damaged_groups_saved") == 1; }));
  CHECK(nodes.health(3).trouble.empty());
}

TEST_CASE_FIXTURE(damaged_cluster,
                  "a damaged group is refused with what to do, which brings it back (E-09)") {
  const auto refused = node_of(3).groups().create_group("other", machine());
  REQUIRE_FALSE(refused.ok());
  CHECK(refused.reason().code == errc::wal_corrupt);
  CHECK(refused.reason().what.find("wal-") != std::string::npos);
  permit_to_begin_anew();
  REQUIRE(run_until([&] { return leader() != 0 && status(3).leader == leader(); }));

  change(member_change_kind::remove);
  end(3);
  open(3);
  change(member_change_kind::add);
  propose("and on");
  REQUIRE(run_until([&] {
    return status(others[3]).role == "follower"
           && status(others[3]).digest == status(others[1]).digest;
  }));

  // Nor does it begin anew again, even if the option is left.
  const auto applied = status(others[3]).applied;
  end(3);
  open(3);
  CHECK(status(others[3]).last >= applied);
}

TEST_CASE_FIXTURE(damaged_cluster,
                  "a group that begins anew elects nobody until its leader has taken it in") {
  const auto has_leader = [&] { return virtual_nodes::leader(others) != 0; };
  permit_to_begin_anew();
  end(1); // Node 2 could lack what only nodes 1 and 3 had acknowledged.
  end(2);
  open(2);
  SUBCASE("undisturbed") {}
  SUBCASE("after a crash behind its descriptor") {
    end(3);
    write_only_descriptor();
    open(3);
  }
  for (int start = 0; start < 2; ++start) {
    end(3);
    open(3);
    CHECK_FALSE(run_until(has_leader, std::chrono::seconds{10}));
  }

  open(1);
  REQUIRE(run_until([&] { return status(others[3]).role == "follower" && has_leader(); }));
  propose("and on");
  advance(std::chrono::seconds{5});
  end(1);
  propose("with its vote");
}

} // namespace caucus::testing
