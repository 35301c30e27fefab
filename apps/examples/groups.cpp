// Several Raft groups in one process. Two are opened at every start, and a third is created and
// deleted while the program runs. The program prints what it does and then ends. Run it twice to
// see that the first two groups keep their state.

#include <caf/scoped_actor.hpp>
#include <caucus/config.hpp>

#include <cstdlib>
#include <iostream>
#include <string>

namespace groups {

using counter_actor = caucus::interface<caf::result<int64_t>(caf::add_atom, int64_t)>;

struct counter {
  int64_t count = 0;
};

template <class Inspector>
auto inspect(Inspector& f, counter& state) {
  return caucus::versioned<1>(f, "counter", caucus::field("count", state.count));
}

auto make_counter() {
  return caucus::replicated<counter_actor, counter>().command(
    [](counter& state, caf::add_atom, int64_t amount) { return state.count += amount; });
}

/// Ends the program if a call to the node has failed.
template <class T>
void check(const caucus::result<T>& result) {
  if (result)
    return;
  std::cerr << to_string(result.reason()) << '\n';
  std::quick_exit(1); // CAF 0.17 ignores what caf_main returns.
}

/// Adds to a counter, and prints the new count or the error.
void add(caf::actor_system& system, const std::string& name, const counter_actor& handle,
         int64_t amount) {
  const caf::scoped_actor self{system};
  std::cout << name << " + " << amount;
  self->request(handle, caf::infinite, caf::add_atom_v, amount)
    .receive([](int64_t count) { std::cout << " = " << count << std::endl; },
             [&](const caf::error& error) {
               std::cout << (caucus::is_not_executed(error) ? " was refused: " : " is in doubt: ")
                         << caucus::render(system, error) << std::endl;
             });
}

void caf_main(caf::actor_system& system, const caucus::config&) {
  auto node = caucus::node::start(system);
  check(node);

  // Each name is a Raft group of its own, with its own leader, log and state.
  const counter_actor orders = node->spawn_replicated("orders", make_counter());
  const counter_actor visits = node->spawn_replicated("visits", make_counter());
  add(system, "orders", orders, 1);
  add(system, "visits", visits, 10);

  // The name of a group that is created at run time begins with a kind that the node offers.
  check(node->offer("campaign", make_counter()));
  const auto spring = node->begin_group<counter_actor>("campaign/spring");
  check(spring);
  std::cout << "created campaign/spring" << std::endl;
  add(system, "campaign/spring", *spring, 100);

  check(node->delete_group("campaign/spring"));
  std::cout << "deleted campaign/spring" << std::endl;
  add(system, "campaign/spring", *spring, 100); // Refused, because the group is gone.
  add(system, "orders", orders, 1);             // The other groups go on.

  node->stop();
}

} // namespace groups

using groups::caf_main;
CAF_MAIN()
