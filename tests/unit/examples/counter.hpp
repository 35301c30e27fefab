#pragma once

#include <caucus/node.hpp>

// The interface: each message begins with an atom, which names it.
using counter_actor = caucus::interface<caf::result<int64_t>(caf::add_atom, int64_t),
                                        caf::result<int64_t>(caf::get_atom)>;

// The state, and the fields of it that are stored.
struct counter_state {
  int64_t count = 0;
};

template <class F>
auto inspect(F& f, counter_state& state) {
  return caucus::versioned<1>(f, "counter", caucus::field("count", state.count));
}

// The handlers: a command changes the state, and a query reads it.
inline auto make_counter() {
  return caucus::replicated<counter_actor, counter_state>()
    .command([](counter_state& state, caf::add_atom, int64_t n) { return state.count += n; })
    .query([](const counter_state& state, caf::get_atom) { return state.count; });
}
