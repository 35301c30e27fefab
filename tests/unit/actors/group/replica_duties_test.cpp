// What a replica does beside executing commands: tells how it is, compares its state with the
// others', leaves out what an operator has named.

#include "actors/node/startup/group_founding.hpp"
#include "persistence/log/skipped_commands.hpp"
#include "tests/support/elected_cluster.hpp"

#include <doctest/doctest.h>

using namespace std::chrono_literals;

namespace caucus::testing {

namespace {

/// Keeps what it hears; answers only when it is told to.
struct listening {
  std::vector<group_changed> heard;
  bool is_slow = false;
  std::vector<caf::response_promise> unanswered;
};

/// Told a number it answers all that it has left unanswered.
using slow_listener = with_one_way<group_listener, int>;

slow_listener listen(virtual_cluster& nodes, const std::shared_ptr<listening>& to) {
  return nodes.system().spawn(
    [](slow_listener::pointer self,
       const std::shared_ptr<listening>& into) -> slow_listener::behavior_type {
      return {[=](const group_changed& x) -> caf::result<void> {
                into->heard.push_back(x);
                if (!into->is_slow)
                  return caf::unit;
                into->unanswered.push_back(self->make_response_promise());
                return caf::delegated<void>{};
              },
              [=](int) {
                into->is_slow = false;
                for (caf::response_promise& one : into->unanswered)
                  one.deliver(caf::unit);
              }};
    },
    to);
}

using sum_actor =
  interface<caf::result<void>(caf::add_atom, int64_t), caf::result<int64_t>(caf::get_atom)>;

/// How often handlers ran in this process, on all replicas together.
int64_t runs = 0;

auto make_sum(bool is_sound) {
  return is_sound
           ? replicated<sum_actor, int64_t>()
               .command([](int64_t& x, caf::add_atom, int64_t n) { x += n; })
               .query([](const int64_t& x, caf::get_atom) { return x; })
               .table()
           : replicated<sum_actor, int64_t>()
               .command([](int64_t& x, caf::add_atom, int64_t n) { x += ++runs == 7 ? n + 1 : n; })
               .query([](const int64_t& x, caf::get_atom) { return x; })
               .table();
}

} // namespace

TEST_CASE("who listens to a group hears how it is at once, and of each change") {
  elected_cluster x;
  const auto leader = x.leader();
  auto told = std::make_shared<listening>();
  const auto listener = listen(x, told);
  caf::anon_send(x.group(leader), group_listener{listener});
  x.settle();
  REQUIRE(told->heard.size() == 1);
  CHECK(told->heard[0].role == "leader");
  CHECK(told->heard[0].leader == leader);
  CHECK(told->heard[0].voters == std::vector<uint64_t>{1, 2, 3});
  const auto other = leader % 3 + 1;
  recording_client client{x.system()};
  client.request(x.group(leader), transfer_leadership{other});
  REQUIRE(x.run_until([&] { return told->heard.back().leader == other; }));
  CHECK(told->heard.back().role == "follower");
  client.propose(x.group(other), "x");
  const auto before = told->heard.back().commit;
  CHECK(x.run_until([&] { return told->heard.back().commit > before; }));
  caf::anon_send_exit(listener, caf::exit_reason::user_shutdown);
  x.settle();
}

TEST_CASE("leadership that can't go where it should is refused with the voters' names") {
  elected_cluster x;
  recording_client client{x.system()};
  const auto asked = client.request(x.group(x.leader()), transfer_leadership{9});
  REQUIRE(x.run_until([&] { return client.at(asked).has_value(); }));
  CHECK(client.at(asked)->reason == errc::invalid_target);
  CHECK(client.at(asked)->detail.ends_with("voters are 1 2 3"));
}

TEST_CASE("a listener that is slow has one message at a time, and after it the newest") {
  elected_cluster x;
  const auto leader = x.leader();
  auto told = std::make_shared<listening>();
  told->is_slow = true;
  const auto listener = listen(x, told);
  caf::anon_send(x.group(leader), group_listener{listener});
  recording_client client{x.system()};
  for (int i = 0; i < 20; ++i) {
    client.propose(x.group(leader), "x");
    x.advance(200ms);
  }
  CHECK(client.committed() == 20);
  REQUIRE(told->heard.size() == 1);
  caf::anon_send(listener, 0);
  REQUIRE(x.run_until([&] { return told->heard.size() > 1; }));
  CHECK(told->heard[1].commit >= told->heard[0].commit + 20);
  caf::anon_send_exit(listener, caf::exit_reason::user_shutdown);
  x.settle();
}

TEST_CASE("an answer that must have seen an entry waits for it, on any replica, without a leader") {
  elected_cluster x;
  const auto leader = x.leader();
  recording_client client{x.system()};
  const auto put = client.propose(x.group(leader), "x");
  REQUIRE(x.run_until([&] { return client.at(put).has_value(); }));
  const auto index = client.at(put)->index;
  const auto other = leader % 3 + 1;
  const auto now = client.request(x.group(other),
                                  query{.how = freshness::stale, .payload = {}, .at_least = index});
  const auto later = client.request(
    x.group(other), query{.how = freshness::stale, .payload = {}, .at_least = index + 1});
  REQUIRE(x.run_until([&] { return client.at(now).has_value(); }));
  CHECK(client.at(now)->reply.view() == "1");
  x.advance(100ms);
  CHECK_FALSE(client.at(later).has_value());
  client.propose(x.group(leader), "y");
  REQUIRE(x.run_until([&] { return client.at(later).has_value(); }));
  CHECK(client.at(later)->reply.view() == "2");
}

TEST_CASE("a replica whose state differs from most is stopped, and says after which entry") {
  virtual_cluster nodes{{.adjust = [](node_options& x) { x.compare_entries = 10; }}};
  nodes.start_all();
  for (const bool is_sound : {true, false}) {
    const std::string name = is_sound ? "sound" : "broken";
    std::map<uint64_t, sum_actor> sums;
    for (uint64_t id = 1; id <= 3; ++id)
      sums[id] = caf::actor_cast<sum_actor>(
        nodes.node_of(id).groups().open_replicated(name, make_sum(is_sound)));
    for (int i = 0; i < 30; ++i) {
      caf::anon_send(sums[1], caf::add_atom{}, int64_t{1});
      nodes.advance(20ms);
    }
    nodes.advance(5s);
    size_t faults = 0;
    for (uint64_t id = 1; id <= 3; ++id) {
      const auto status = nodes.status(*nodes.node_of(id).groups().find_group(name));
      if (status.fault.empty())
        continue;
      ++faults;
      CHECK(status.fault.find("its state differed from that of most") != std::string::npos);
    }
    CHECK(faults == (is_sound ? 0 : 1));
  }
}

TEST_CASE("a command that stops every replica can be left out, and only that one") {
  virtual_cluster nodes{{}};
  nodes.start_all();
  REQUIRE(nodes.run_until([&] { return nodes.leader() != 0; }));
  recording_client client{nodes.system()};
  const auto before = client.propose(nodes.group(1), "x");
  REQUIRE(nodes.run_until([&] { return client.at(before).has_value(); }));
  const index_t sound{client.at(before)->index};
  const term_t term{client.at(before)->term};
  client.propose(nodes.group(1), "throw");
  REQUIRE(nodes.run_until([&] { return !nodes.status(1).fault.empty(); }));
  const auto fault = nodes.status(1).fault;
  const auto at = fault.find("at entry ");
  REQUIRE(at != std::string::npos);
  const index_t index{std::stoull(fault.substr(at + 9))};
  for (uint64_t id = 1; id <= 3; ++id)
    nodes.stop(id);
  for (uint64_t id = 1; id <= 3; ++id) {
    auto directory = nodes.disk(id).open();
    REQUIRE(directory.ok());
    // The first is another log's entry.
    REQUIRE(
      persistence::write_skipped_commands(
        **directory, {{hash_group("tally", 1), {{sound, term_t{term.value() + 1}}, {index, term}}}})
        .ok());
    directory->reset();
    REQUIRE(nodes.start(id).ok());
  }
  REQUIRE(nodes.run_until([&] { return nodes.leader() != 0; }));
  const auto after = client.propose(nodes.group(1), "y");
  REQUIRE(nodes.run_until([&] { return client.at(after).has_value(); }));
  CHECK(client.at(after)->reply.view() == "2");
  for (uint64_t id = 1; id <= 3; ++id)
    CHECK(nodes.status(id).fault.empty());
}

} // namespace caucus::testing
