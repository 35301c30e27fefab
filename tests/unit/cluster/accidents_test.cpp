#include "actors/cluster/rules/group_health.hpp"
#include "tests/unit/cluster/placed_cluster.hpp"

namespace caucus::testing {

using namespace std::chrono_literals;

namespace {

result<cluster::recovery_plan> recover(placed_cluster& x, uint64_t key, std::string_view name,
                                       bool is_confirmed) {
  return x.submit<cluster::recovery_plan>(
    key, cluster::recovery_request{std::string{name}, is_confirmed});
}

void fill_disk(placed_cluster& x, uint64_t key, const writers_actor& group) {
  x.pass(1s); // Until the node replicates. Else it would get all the entries below at once.
  x.disk(key).on_call([](const disk_call& call) -> std::optional<error> {
    return call.kind == disk_call::kind::allocate ? std::optional{error{errc::no_space, "full"}}
                                                  : std::nullopt;
  });
  for (int i = 0; i < 100 && x.health(key).trouble.empty(); ++i)
    static_cast<void>(x.ask(group, caf::put_atom_v, std::string(100'000, static_cast<char>(i))));
  REQUIRE(x.run_until([&] { return x.books(1).all()->find(key)->storage.is_full; }));
}

} // namespace

TEST_SUITE("cluster/accidents") {

  TEST_CASE("a closed group outlives all the disks that it began on") {
    placed_cluster x{3};
    x.add(x.begin(1, "tally/a"));
    REQUIRE(x.at(1).close_group("tally/a"));
    for (uint64_t id = 1; id <= 3; ++id)
      x.replace_disk(id);
    CHECK(x.replicas_on(1) == 0);
    CHECK(x.add(x.begin(1, "tally/a")) == 2);
  }

  TEST_CASE("two empty replicas don't begin a group again, and the third can go on with it") {
    placed_cluster x{6};
    const auto old = x.begin(1, "tally/a", {4, 5, 6});
    x.add(old);
    x.pass(1s);
    for (const uint64_t id : {6U, 4U, 5U})
      x.crash(id);
    x.replace_disk(4);
    x.replace_disk(5);
    CHECK(is_refused_with(x.try_add(old), "is lost"));
    CHECK(is_refused_with(recover(x, 1, "tally/a", true), "may still be on node 6"));
    x.run(6);
    x.pass(5s);
    const auto plan = x.must(recover(x, 1, "tally/a", false));
    CHECK(plan.survivor == 6);
    CHECK(plan.replicas.at(6).last_term == 1); // Although it has restarted since.
    CHECK(is_refused_with(x.try_add(old), "is lost"));
    CHECK(x.must(recover(x, 1, "tally/a", true)).is_done);
    CHECK(x.add(x.find(4, "tally/a")) == 2);
    CHECK(is_refused_with(x.try_add(old), "get a new handle"));
    CHECK(x.run_until([&] { return x.books(1).find("tally/a")->voters().size() == 3; }));
  }

  TEST_CASE("a recovery passes over a replica that has a log but no state") {
    placed_cluster x{7};
    x.add(x.begin(1, "tally/a", {3, 4, 5, 6, 7}));
    x.pass(1s);
    for (const uint64_t id : {5U, 6U, 7U})
      x.crash(id);
    for (const uint64_t id : {5U, 6U, 7U})
      x.replace_disk(id);
    REQUIRE(x.must(recover(x, 1, "tally/a", false)).survivor == 3);
    std::const_pointer_cast<group_gauge>(x.node_of(3).parts().reports->board.find("tally/a"))
      ->lacks_state = true;
    CHECK(x.must(recover(x, 1, "tally/a", false)).survivor == 4);
  }

  TEST_CASE("a handle ends with a recovery that its node's catalog hasn't heard of") {
    placed_cluster x{7};
    const auto old = x.begin(7, "tally/a", {4, 5, 6});
    x.add(old);
    x.pass(1s);
    for (uint64_t id = 1; id <= 5; ++id)
      x.network().cut(node_id{7}, node_id{id});
    x.crash(5);
    x.replace_disk(4);
    x.replace_disk(5);
    CHECK(x.must(recover(x, 1, "tally/a", true)).is_done);
    CHECK(x.add(x.find(6, "tally/a")) == 2);
    REQUIRE(x.books(7).find("tally/a")->history.recovered_at == 0);
    CHECK_FALSE(x.try_add(old));
    CHECK(is_refused_with(x.try_add(old), "get a new handle"));
  }

  TEST_CASE("a node that has joined and lost its disk has no vote in the catalog") {
    placed_cluster x{3};
    x.pass(3s);
    x.run(4);
    const auto catalog_of = [&](uint64_t id) {
      return x.node_of(id).parts().reports->catalog_gauge();
    };
    REQUIRE(
      x.run_until([&] { return catalog_of(3) && catalog_of(3)->members()->is_voter(node_id{4}); }));
    x.pass(1s);
    for (const uint64_t id : {4U, 1U, 2U})
      x.crash(id);
    x.wipe(4);
    x.run(4, 3);
    x.pass(3s);
    REQUIRE(catalog_of(4));
    CHECK(catalog_of(4)->is_newcomer);
  }

  TEST_CASE("wiped founders get no vote from one that has never met them") {
    virtual_nodes x{{.nodes = 3, .has_directory = true}};
    const auto catalog_of = [&](uint64_t id) {
      return x.node_of(id).parts().reports->catalog_gauge();
    };
    REQUIRE(x.init());
    x.crash(1);
    REQUIRE(x.run_until([&] { return catalog_of(2) && catalog_of(2)->committed > 0; }));
    for (const uint64_t id : {2U, 3U}) {
      x.crash(id);
      x.disk(id).roll_back({});
      x.change_directory_of(id);
    }
    REQUIRE(x.join(1, 1));
    for (const uint64_t id : {2U, 3U}) {
      x.advance(1s);
      REQUIRE(x.join(id, 1));
    }
    for (int i = 0; i < 10; ++i) {
      x.network().redial();
      x.advance(1s);
    }
    for (const uint64_t id : {1U, 2U, 3U}) {
      CHECK(catalog_of(id)->committed == 0);
      CHECK(x.node_of(id).parts().peers->past->is_blank() == (id != 1));
    }
  }

  TEST_CASE("a group whose only replica was wiped is lost until it is deleted") {
    placed_cluster x{3};
    const auto group = x.begin(1, "tally/a", {3});
    x.add(group);
    x.replace_disk(3);
    CHECK(is_refused_with(x.try_add(group), "has lost all its replicas"));
    CHECK(is_refused_with(recover(x, 1, "tally/a", true), "restore it from a backup"));
    REQUIRE(x.at(1).delete_group("tally/a"));
    CHECK(x.add(x.begin(1, "tally/a")) == 1);
  }

  TEST_CASE("a deletion is pending while the nodes that are away could go on with the group") {
    placed_cluster x{5};
    x.add(x.begin(1, "tally/a", {3, 4, 5}));
    x.crash(4);
    x.crash(5);
    const auto pending = x.at(1).delete_group("tally/a");
    REQUIRE(is_refused_with(pending, "waits for node 4, node 5"));
    CHECK(pending.reason().code == errc::timeout);
    SUBCASE("one of them returns") { x.run(4); }
    SUBCASE("both are removed") {
      REQUIRE(x.at(1).remove(node_id{4}));
      REQUIRE(x.at(1).remove(node_id{5}));
    }
    CHECK(x.run_until([&] { return !x.books(1).find("tally/a"); }));
  }

  TEST_CASE("a group whose other nodes were removed goes on from its survivor") {
    placed_cluster x{5};
    x.add(x.begin(1, "tally/a", {3, 4, 5}));
    x.pass(1s);
    for (const uint64_t id : {4U, 5U})
      x.crash(id);
    x.pass(4s);
    for (const uint64_t id : {4U, 5U})
      REQUIRE(x.at(1).remove(node_id{id}));
    REQUIRE(recover(x, 1, "tally/a", true));
    CHECK(x.add(x.find(1, "tally/a")) == 2);
    CHECK(x.comes_to(1, "tally/a", {1, 2, 3}));
    CHECK(x.is_removed_soon(1, 5));
  }

  TEST_CASE("a group that works is neither recovered nor is the catalog") {
    placed_cluster x{3};
    x.add(x.begin(1, "tally/a"));
    CHECK(is_refused_with(recover(x, 1, "tally/a", true), "has recorded no loss"));
    CHECK(is_refused_with(recover(x, 1, directory_name, true), "has a leader"));
  }

  TEST_CASE("without the catalog, recover doesn't say that a group is missing or intact") {
    placed_cluster x{5};
    x.add(x.begin(4, "tally/a", {4}));
    CHECK(is_refused_with(recover(x, 4, "tally/b", false), "the cluster has no group"));
    for (const uint64_t id : {1U, 2U, 3U})
      x.crash(id);
    x.pass(5s);
    for (const auto* name : {"tally/a", "tally/b"})
      CHECK(is_refused_with(recover(x, 4, name, false), "doesn't reach a leader of the catalog"));
  }

  TEST_CASE("a node that hasn't read the catalog refuses to recover or restore a group") {
    placed_cluster x{3};
    x.add(x.begin(1, "tally/a"));
    x.run(4);
    REQUIRE(x.books(4).all()->nodes.empty());
    const auto* const refusal = "hasn't read the cluster's catalog";
    SUBCASE("recover") { CHECK(is_refused_with(recover(x, 4, "tally/a", true), refusal)); }
    SUBCASE("restore") {
      const cluster::import_request restore{.group = {.name = "tally/a"}, .upload = 1};
      CHECK(is_refused_with(x.submit<uint64_t>(4, restore), refusal));
    }
  }

  TEST_CASE("the catalog is recovered, and groups that are whole keep their data") {
    placed_cluster x{5};
    x.add(x.begin(1, "tally/a", {3, 4, 5}));
    x.pass(3s);
    for (const uint64_t id : {1U, 2U, 3U})
      x.crash(id);
    for (const uint64_t id : {1U, 2U, 3U})
      x.replace_disk(id);
    CHECK(is_refused_with(x.at(4).begin_group<writers_actor>("tally/b"), "needs a majority"));
    CHECK(x.add(x.find(4, "tally/a")) == 2);
    const auto survivor = x.must(recover(x, 4, directory_name, false)).survivor;
    CHECK(x.must(recover(x, survivor, directory_name, true)).is_done);
    x.pass(10s);
    CHECK(x.add(x.begin(1, "tally/b")) == 1);
    x.crash(5);
    CHECK(x.add(x.find(1, "tally/a")) == 3);
  }

  TEST_CASE("a node that starts from an old copy of its disk doesn't vote with it") {
    placed_cluster x{3};
    const auto group = x.begin(3, "tally/a");
    x.add(group);
    x.pass(3s);
    const auto copy = x.disk(1).image();
    x.crash(1);
    x.run(1);
    x.pass(3s);
    x.add(group);
    x.crash(1);
    x.disk(1).roll_back(copy);
    x.run(1);
    x.pass(8s);
    CHECK(x.log(1).count("event=directory_is_old") == 1);
    x.crash(2);
    CHECK(x.add(group) == 3);
  }

  TEST_CASE("disks that return after a recovery don't go on with the old history") {
    placed_cluster x{5};
    x.add(x.begin(1, "tally/a", {3, 4, 5}));
    x.must(x.at(1).configure("tally/a", {.nodes = std::set<node_id>{}})); // It doesn't go back.
    x.pass(2s);
    std::map<uint64_t, disk_image> unmounted;
    for (const uint64_t id : {4U, 5U}) {
      x.crash(id);
      unmounted[id] = x.disk(id).image();
    }
    x.replace_disk(4);
    x.replace_disk(5);
    REQUIRE(recover(x, 1, "tally/a", true));
    CHECK(x.add(x.find(1, "tally/a")) == 2);
    for (const auto& [id, image] : unmounted) {
      x.crash(id);
      x.disk(id).roll_back(image);
    }
    x.run(4);
    x.run(5);
    x.pass(10s);
    CHECK(x.log(4).count("event=directory_is_old") == 1);
    CHECK(x.add(x.find(4, "tally/a")) == 3);
  }

  TEST_CASE("a recovered catalog adopts a group that was begun again in the lost part of its log") {
    placed_cluster x{5};
    x.add(x.begin(1, "tally/a", {1, 2, 3}));
    x.add(x.begin(1, "tally/b", {3, 4, 5})); // So these nodes aren't removed at once.
    x.pass(2s);
    x.crash(3);
    REQUIRE(x.at(1).delete_group("tally/a"));
    const auto next = x.begin(1, "tally/a", {1, 4, 5});
    x.add(next);
    x.add(next);
    for (const uint64_t id : {1U, 2U, 4U, 5U})
      x.crash(id);
    x.run(3);
    x.replace_disk(1);
    x.replace_disk(2);
    REQUIRE(x.must(recover(x, 3, directory_name, true)).is_done);
    x.run(4);
    x.run(5);
    x.pass(15s);
    CHECK(x.add(x.find(3, "tally/a")) == 3);
  }

  TEST_CASE("a program's new group begins on the nodes that are left when the founder has gone") {
    placed_cluster x{1};
    x.add(x.begin(1, "tally/a"));
    for (uint64_t id = 2; id <= 4; ++id)
      x.run(id);
    x.pass(2s);
    REQUIRE(x.at(2).leave(node_id{1}));
    REQUIRE(x.is_removed_soon(2, 1));
    x.crash(1);
    std::vector<writers_actor> handles;
    for (uint64_t id = 2; id <= 4; ++id)
      handles.push_back(x.at(id).spawn_replicated("late", make_writers_tally()));
    for (uint64_t i = 0; i < handles.size(); ++i)
      CHECK(x.add(handles[i]) == i + 1);
  }

  TEST_CASE("a command that comes just before a node founds its group may be tried again") {
    placed_cluster x{3};
    x.add(x.begin(1, "tally/a"));
    x.at(1).spawn_replicated("own", make_writers_tally());
    const auto group = x.must(x.at(1).group("own"));
    const auto replica = x.node_of(1).parts().routing->routes.find(hash_group("own", 1));
    const group_found found{.members =
                              *x.node_of(1).parts().reports->board.find("tally/a")->members()};
    std::optional<outcome> answer;
    const auto send_both = [&](caf::event_based_actor* self, const group_actor& asked) {
      self->request(asked, caf::infinite, open_session{}).then([&](const outcome& told) {
        answer = told;
      });
      caf::anon_send(replica, found); // The replica takes it in the same turn.
    };
    x.system().spawn(send_both, group);
    REQUIRE(x.run_until([&] { return answer.has_value(); }));
    CHECK(answer->reason == errc::no_leader);
  }

  TEST_CASE("a command waits a moment for the catalog to mark its new group") {
    placed_cluster x{3};
    x.add(x.begin(1, "tally/a"));
    for (uint64_t id = 1; id <= 3; ++id)
      x.at(id).spawn_replicated("own", make_writers_tally());
    x.pass(3s);
    const auto replica = x.node_of(1).parts().routing->routes.find(hash_group("own", 1));
    std::optional<outcome> answer;
    const auto ask = [&](caf::event_based_actor* self, const group_actor& asked) {
      self->request(asked, caf::infinite, open_session{}).then([&](const outcome& told) {
        answer = told;
      });
    };
    for (const bool is_marked_soon : {true, false}) {
      answer.reset();
      caf::anon_send(replica, group_found{.holds_commands = true});
      x.system().spawn(ask, x.must(x.at(1).group("own")));
      x.advance(100ms);
      CHECK_FALSE(answer.has_value());
      if (is_marked_soon)
        caf::anon_send(replica, group_found{});
      REQUIRE(x.run_until([&] { return answer.has_value(); }));
      CHECK(answer->reason == (is_marked_soon ? errc::none : errc::no_leader));
    }
  }

  TEST_CASE("a drain sends no replica to a full disk") {
    placed_cluster x{5, 1, [](node_options& with) {
                       with.spare_segments = 0;
                       with.compress_bytes_min = 0;
                     }};
    for (const auto* name : {"tally/a", "tally/b", "tally/c"})
      x.add(x.begin(1, name, {1, 2, 3}));
    fill_disk(x, 4, x.begin(1, "tally/large", {1, 2, 4}));
    REQUIRE(x.at(1).drain(node_id{3}));
    for (const auto* name : {"tally/a", "tally/b", "tally/c"})
      CHECK(x.comes_to(1, name, {1, 2, 5}));
  }

  TEST_CASE("a node with a full disk hears of a deletion, and drops its replica") {
    placed_cluster x{4, 1, [](node_options& with) {
                       with.spare_segments = 0;
                       with.compress_bytes_min = 0;
                     }};
    fill_disk(x, 4, x.begin(1, "tally/large", {1, 2, 4}));
    REQUIRE(x.replicas_on(4) == 1);
    REQUIRE(x.at(1).delete_group("tally/large"));
    x.pass(2s);
    CHECK(x.replicas_on(4) == 0);
  }

  TEST_CASE("dead nodes are removed only while their groups keep three replicas") {
    placed_cluster x{5, 1, [](node_options& with) { with.remove_dead_after_ms = 2000; }};
    x.add(x.begin(1, "tally/a", {3, 4, 5}));
    for (const uint64_t id : {5U, 4U, 3U}) {
      x.crash(id);
      x.pass(15s);
    }
    CHECK(x.books(1).all()->removed == cluster::node_set{4, 5});
    x.run(3);
    x.pass(3s);
    x.crash(2);
    CHECK(x.add(x.find(1, "tally/a")) == 2);
  }
}

} // namespace caucus::testing
