// The code of docs/other-ways/actors-with-atoms.md. This file is compiled, but never run.

#include "tests/unit/examples/counter.hpp"

#include <caf/io/middleman.hpp>
#include <caf/scoped_actor.hpp>
#include <caucus/connect.hpp>
#include <caucus/node.hpp>
#include <iostream>

CAF_BEGIN_TYPE_ID_BLOCK(shop, caf::first_custom_type_id)
CAF_ADD_ATOM(shop, shop, pay_atom, "pay") // Block, namespace, C++ name, text.
CAF_END_TYPE_ID_BLOCK(shop)

namespace shop {

using order_actor =
  caucus::interface<caf::result<int64_t>(pay_atom, int64_t), caf::result<int64_t>(caf::get_atom)>;

struct order {
  int64_t paid = 0;
};

template <class F>
auto inspect(F& f, order& state) {
  return caucus::versioned<1>(f, "order", caucus::field("paid", state.paid));
}

auto make_order() {
  return caucus::replicated<order_actor, order>()
    .command([](order& state, pay_atom, int64_t cents) { return state.paid += cents; })
    .query([](const order& state, caf::get_atom) { return state.paid; });
}

} // namespace shop

namespace shop {

caucus::query_listener<int64_t>::behavior_type print_paid() {
  return {[](caf::update_atom, int64_t paid) { std::cout << paid << '\n'; },
          [](caf::update_atom, const caf::error& error) { std::cerr << to_string(error) << '\n'; }};
}

void use_order(caf::actor_system& system, caucus::node& node) {
  const order_actor handle = node.spawn_replicated("order", make_order());
  caf::scoped_actor self{system};
  self->request(handle, caf::infinite, pay_atom_v, int64_t{100})
    .receive([](int64_t paid) { std::cout << paid << '\n'; },
             [&](const caf::error& error) { std::cerr << caucus::render(system, error) << '\n'; });

  auto subscription = caucus::subscribe(handle, system.spawn(print_paid), caf::get_atom_v);

  auto port = system.middleman().publish(handle, 7401, nullptr, true); // On each node.
  auto remote = caucus::connect<order_actor>(system, {"host1:7401", "host2:7401", "host3:7401"});
}

void tell_other_form(caucus::effects& out, caucus::call& call) {
  caucus::call{out}.tell<&counter::add>("orders", 1); // From a handler with atoms to a class.
  call.effects().tell(caucus::named<order_actor>("order", "17"), pay_atom_v, 100); // The reverse.
}

using savings_actor = caucus::interface<caf::result<int64_t>(caf::add_atom, int64_t)>;

struct savings {
  int64_t balance = 0;
  uint64_t index = 0;

  explicit savings(const std::string& actor_name); // Yours: loads this node's data of that actor.
  void store() const; // Yours: stores the balance and the index together, or neither.

  uint64_t applied_index() const { return index; } // 0 if nothing is stored yet.

  int64_t operator()(const caucus::context& context, caf::add_atom, int64_t amount) {
    balance += amount;
    index = context.index();
    store();
    return balance;
  }
};

template <class F>
auto inspect(F& f, savings& state) {
  auto result = caucus::versioned<1>(f, "savings", caucus::field("balance", state.balance),
                                     caucus::field("index", state.index));
  if constexpr (F::is_loading)
    state.store();
  return result;
}

auto make_savings() { return caucus::replicated<savings_actor, savings>().by_class(); }

void spawn_savings(caucus::node& node) { node.spawn_replicated("savings", make_savings()); }

} // namespace shop
