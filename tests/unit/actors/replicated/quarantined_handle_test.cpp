// What another program hears of a replicated actor that doesn't run on its node: CAF lets it speak
// to whoever has the id of the published handle.

#include "tests/support/bank.hpp"

#include <caf/actor_registry.hpp>
#include <doctest/doctest.h>

using namespace account_example;

namespace caucus::testing {

namespace {

group_members members_of(virtual_cluster& nodes, const group_actor& who) {
  std::optional<group_members> told;
  nodes.system().spawn(
    [](caf::event_based_actor* self, const group_actor& to, std::optional<group_members>* into) {
      self->request(to, caf::infinite, members_request{})
        .then([=](const group_members& x) { *into = x; },
              [=](const caf::error&) { *into = group_members{}; });
    },
    who, &told);
  REQUIRE(nodes.run_until([&] { return told.has_value(); }));
  return *told;
}

} // namespace

TEST_CASE("a quarantined replica tells other programs how it is, and refuses the rest with why") {
  bank x;
  const auto id = x.alice[1].id();
  const auto published = [&] { return x.nodes.system().registry().get(id); };
  x.ask(1, break_atom_v);
  REQUIRE(x.hears(1));
  REQUIRE(x.nodes.run_until([&] { return published() != nullptr; }));
  const auto group = caf::actor_cast<group_actor>(published());

  const auto status = x.nodes.status(group);
  CHECK(status.group == "alice");
  CHECK(status.node == 1);
  CHECK(status.role == "quarantined");
  CHECK(status.commit > 0);
  CHECK(status.fault.find("out of order") != std::string::npos);
  CHECK(status.fault.find("restart") != std::string::npos);
  const auto members = members_of(x.nodes, group);
  CHECK(members.members.size() == 3);
  CHECK(members.fault.find("out of order") != std::string::npos);

  recording_client client{x.nodes.system()};
  const auto asked = client.request(group, open_session{});
  REQUIRE(x.nodes.run_until([&] { return client.at(asked).has_value(); }));
  CHECK(client.at(asked)->kind == outcome_kind::not_executed);
  CHECK(client.at(asked)->detail.find("out of order") != std::string::npos);
  CHECK(client.at(asked)->detail.find("restart") != std::string::npos);

  x.nodes.stop(1);
  CHECK(published() == nullptr);
}

TEST_CASE("a replicated actor that couldn't be opened tells why when it's asked for its status") {
  bank x;
  const std::string name(256, 'x');
  const auto handle = x.nodes.node_of(2).groups().open_replicated(name, make_account().table());
  const auto group = caf::actor_cast<group_actor>(handle);
  const auto status = x.nodes.status(group);
  CHECK(status.group == name);
  CHECK(status.node == 2);
  CHECK(status.role == "quarantined");
  CHECK(status.fault == "a group's name has 1 to 255 bytes");
  CHECK(members_of(x.nodes, group).fault == status.fault);
}

} // namespace caucus::testing
