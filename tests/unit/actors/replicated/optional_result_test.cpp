// What may be there or not, as results and arguments of a replicated actor: CAF 0.17 knows only an
// optional of its own.

#include "caucus/testing.hpp"

#include "actors/replicated/remote/connected_handle.hpp"
#include "caucus/connect.hpp"
#include "caucus/local_messages.hpp"
#include "caucus/node_connector.hpp"
#include "caucus/versioned.hpp"

#include <caf/actor_registry.hpp>
#include <caf/binary_deserializer.hpp>
#include <caf/binary_serializer.hpp>
#include <doctest/doctest.h>

namespace optional_example {

/// Something to do, by somebody or by nobody yet.
struct task {
  int64_t id = 0;
  std::optional<std::string> owner;

  friend bool operator==(const task&, const task&) = default;
};
template <class F>
auto inspect(F& f, task& x) {
  return caucus::versioned<2>(f, "task", caucus::field("id", x.id),
                              caucus::since<2>("owner", x.owner));
}

} // namespace optional_example

CAUCUS_BEGIN_LOCAL_MESSAGES(optional_result_test, 660)
CAF_ADD_TYPE_ID(optional_result_test, (optional_example::task))
CAF_ADD_TYPE_ID(optional_result_test, (std::optional<int64_t>))
CAF_ADD_TYPE_ID(optional_result_test, (std::optional<std::string>))
CAF_ADD_TYPE_ID(optional_result_test, (std::optional<optional_example::task>))
CAF_ADD_ATOM(optional_result_test, optional_example, push_atom, "push")
CAF_ADD_ATOM(optional_result_test, optional_example, pop_atom, "pop")
CAF_ADD_ATOM(optional_result_test, optional_example, next_atom, "next")
CAF_ADD_ATOM(optional_result_test, optional_example, owner_atom, "owner")
CAUCUS_END_LOCAL_MESSAGES(optional_result_test)

namespace caucus::testing {

namespace {

using namespace optional_example;

using tasks_actor = interface<caf::result<void>(push_atom, std::optional<std::string>),
                              caf::result<std::optional<task>>(pop_atom),
                              caf::result<std::optional<int64_t>>(next_atom),
                              caf::result<std::optional<std::string>>(owner_atom)>;

struct tasks {
  int64_t last = 0;
  std::vector<task> open;
};
template <class F>
auto inspect(F& f, tasks& x) {
  return versioned<1>(f, "tasks", field("last", x.last), field("open", x.open));
}

auto make_tasks() {
  return replicated<tasks_actor, tasks>()
    .command([](tasks& x, push_atom, const std::optional<std::string>& owner) {
      x.open.push_back({++x.last, owner});
    })
    .command([](tasks& x, pop_atom) -> caf::result<std::optional<task>> {
      if (x.open.empty())
        return std::optional<task>{};
      std::optional<task> next{x.open.front()};
      x.open.erase(x.open.begin());
      return next;
    })
    .query([](const tasks& x, next_atom) {
      return x.open.empty() ? std::nullopt : std::optional{x.open.front().id};
    })
    .query([](const tasks& x, owner_atom) {
      return x.open.empty() ? std::nullopt : x.open.front().owner;
    });
}

/// As CAF writes a value to another process, and reads it there.
template <class T>
T sent(caf::actor_system& system, T value) {
  T read;
#if CAUCUS_CAF_VERSION < 1800
  std::vector<char> bytes;
  caf::binary_serializer to{system, bytes};
  REQUIRE_FALSE(to(value));
  caf::binary_deserializer from{system, bytes};
  REQUIRE_FALSE(from(read));
#else
  static_cast<void>(system);
  caf::byte_buffer bytes;
  caf::binary_serializer to{bytes};
  REQUIRE(to.apply(value));
  caf::binary_deserializer from{bytes};
  REQUIRE(from.apply(read));
#endif
  return read;
}

/// The actor's handle in a program that has no node and reaches one.
tasks_actor connect_to_node(cluster& nodes, const tasks_actor& there) {
  auto connector = nodes.system().spawn(
    [](caf::event_based_actor*, const caf::actor& found) -> caf::behavior {
      return {[=](const connect_to&) { return caf::actor_cast<caf::strong_actor_ptr>(found); },
              [](const disconnect_from&) {}};
    },
    caf::actor_cast<caf::actor>(there));
  using signatures = signatures_of<tasks_actor, handlers::list>;
  return caf::actor_cast<tasks_actor>(make_connected_handle(
    nodes.system(), {.addresses = {{"node", 1}},
                     .messages = handlers::rows_of_sent(static_cast<signatures*>(nullptr)),
                     .patience = std::chrono::seconds{10},
                     .connector = std::move(connector)}));
}

void use(cluster& nodes, const tasks_actor& who) {
  CHECK(nodes.ask(who, pop_atom_v) == std::nullopt);
  CHECK(nodes.ask(who, next_atom_v) == std::nullopt);
  CHECK(nodes.ask(who, push_atom_v, std::optional<std::string>{}));
  CHECK(nodes.ask(who, push_atom_v, std::optional<std::string>{"Ada"}));
  CHECK(nodes.ask(who, next_atom_v) == std::optional<int64_t>{1});
  CHECK(nodes.ask(who, owner_atom_v) == std::nullopt);
  CHECK(nodes.ask(who, pop_atom_v) == std::optional{task{1, std::nullopt}});
  CHECK(nodes.ask(who, owner_atom_v) == std::optional<std::string>{"Ada"});
  CHECK(nodes.ask(who, pop_atom_v) == std::optional{task{2, "Ada"}});
}

} // namespace

TEST_CASE("a replicated actor's results may be there or not") {
  cluster nodes;
  const auto handles = nodes.spawn_replicated("tasks", make_tasks());
  use(nodes, handles[2]);
}

TEST_CASE("results that may be there or not reach programs without a node") {
  cluster nodes;
  const auto handles = nodes.spawn_replicated("tasks", make_tasks());
  const auto running = [&] { return nodes.system().registry().running(); };
  CHECK(nodes.ask(handles[1], next_atom_v) == std::nullopt); // The cluster's own asker stays.
  const auto before = running();
  use(nodes, connect_to_node(nodes, handles[1]));
  CHECK(nodes.run_until([&] { return running() <= before; })); // Else the system would wait.
}

TEST_CASE("CAF sends values that may be there or not, and prints them") {
  cluster nodes{{.nodes = 1}};
  auto& system = nodes.system();
  for (const auto& x :
       {std::optional<int64_t>{}, std::optional<int64_t>{0}, std::optional<int64_t>{7}})
    CHECK(sent(system, x) == x);
  CHECK(sent(system, std::optional<std::string>{"Ada"}) == "Ada");
  CHECK(sent(system, std::optional{task{3, "Ada"}}) == task{3, "Ada"});
  CHECK(sent(system, task{3, std::nullopt}) == task{3, std::nullopt});
  CHECK(caf::deep_to_string(std::optional<int64_t>{7}).find('7') != std::string::npos);
  CHECK(caf::deep_to_string(std::optional<int64_t>{}).find("unprintable") == std::string::npos);
}

} // namespace caucus::testing
