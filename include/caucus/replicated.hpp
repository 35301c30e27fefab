#pragma once

// An ordinary typed actor interface, a state with `inspect`, and handlers make an actor that
// survives the loss of machines:
//
//     auto make_account() {
//       return caucus::replicated<account_actor, account>()
//         .command([](account& a, deposit_atom, int64_t n) { return a.balance += n; })
//         .query([](const account& a, balance_atom) { return a.balance; });
//     }
//
// A command goes through the log and is executed on every replica, in the same order; a query reads
// one replica's state. A handler uses its state, its message and `const caucus::context&` (a second
// parameter, if it wants it; a command's may be `caucus::effects&`), nothing else: no clock, no
// randomness, no addresses.

#include "caucus/detail/exposed_thunks.hpp"

namespace caucus {

/// Handlers for the messages of an interface: a type without values. Complete once each message has
/// one, which `node::spawn_replicated` checks.
template <class Interface, class State, class... Bound>
class replicated_type {
public:
  using handle_type = Interface;
  using state_type = State;

  /// Takes a handler that changes the state: `Result(State&, [const context& | effects&,]
  /// Args...)`.
  template <class Handler>
  [[nodiscard]] constexpr auto command(Handler) const {
    return add<Handler, true>();
  }
  /// Takes a handler that reads it: `Result(const State&, [const context&,] Args...)`.
  template <class Handler>
  [[nodiscard]] constexpr auto query(Handler) const {
    return add<Handler, false>();
  }
  /// Instead of all handlers: the state has them itself, as overloads of `operator()`, with the
  /// context or the effects in front of the message if it wants them. The const ones are queries.
  [[nodiscard]] constexpr auto by_class() const {
    static_assert(sizeof...(Bound) == 0, "caucus: by_class() replaces all other handlers");
    return by_class_of(static_cast<signatures_of<Interface, handlers::list>*>(nullptr));
  }
  /// What happens if a handler throws.
  [[nodiscard]] replicated_type throwing(on_throw what) const {
    if constexpr (!std::is_copy_constructible_v<State> || handlers::keeps_itself<State>)
      static_assert(sizeof(State) == 0, "caucus: on_throw needs a state that can be restored from "
                                        "a copy: one with applied_index() can't");
    auto changed = *this;
    changed.thrown_ = what;
    return changed;
  }

  /// From the next version switch on, a handler's error undoes its command, as a refusal of an
  /// actor class does. There is no way back.
  [[nodiscard]] constexpr replicated_type undoing_refusals() const {
    static_assert(!handlers::keeps_itself<State>,
                  "caucus: a state with applied_index() can't undo a command");
    auto changed = *this;
    changed.undoes_refusals_ = true;
    return changed;
  }

  /// For handlers that may take long: a thread of its own, so that others don't wait for them.
  [[nodiscard]] replicated_type detached() const {
    auto changed = *this;
    changed.has_own_thread_ = true;
    return changed;
  }

  /// The number that handlers read as `context::version()` once their group has switched to this
  /// program (docs/how-to/upgrade-your-program.md). By default, and at least, it is the version of
  /// the state's type. Raise it when only a handler's behaviour changes.
  [[nodiscard]] constexpr replicated_type version(uint32_t number) const {
    auto changed = *this;
    changed.version_ = number;
    return changed;
  }

  /// Lets callers reach a message over HTTP (docs/reference/http-actors.md). It takes the message's
  /// atom, and then a name for each argument or for none: `expose(transfer_atom_v, "to", "cents")`.
  /// Without parameters, it exposes all messages of the interface. It comes after the handlers.
  template <class... AtomAndNames>
  [[nodiscard]] auto expose(const AtomAndNames&... which) const {
    return handlers::exposing_type<replicated_type, typename Bound::signature...>{*this}.expose(
      which...);
  }

  [[nodiscard]] handler_table table() const {
    using signatures = signatures_of<Interface, handlers::list>;
    static_cast<void>(sizeof(handlers::complete<signatures, Bound...>));
    static const std::array<handler_row, sizeof...(Bound)> rows{
      handlers::row_of<State, Bound>()...};
    handler_table made{rows, handlers::operations_of<State>(), thrown_, has_own_thread_};
    made.version = version_;
    made.undoes_refusals = undoes_refusals_;
    return made;
  }

private:
  template <class Handler, bool IsCommand>
  [[nodiscard]] constexpr auto add() const {
    using signatures = signatures_of<Interface, handlers::list>;
    using found = handlers::checked<State, Handler, IsCommand, signatures, Bound...>;
    if constexpr (found::is_sound) {
      replicated_type<Interface, State, Bound..., typename found::bound> more;
      more.version_ = version_;
      more.undoes_refusals_ = undoes_refusals_;
      more.thrown_ = thrown_;
      more.has_own_thread_ = has_own_thread_;
      return more;
    } else {
      return handlers::refused{};
    }
  }

  template <class... Signatures>
  [[nodiscard]] constexpr auto by_class_of(handlers::list<Signatures...>*) const {
    static_cast<void>((sizeof(handlers::member<State, Signatures>) + ...)); // Checks them now.
    replicated_type<Interface, State, handlers::member<State, Signatures>...> made;
    made.version_ = version_;
    made.undoes_refusals_ = undoes_refusals_;
    return made;
  }

  template <class, class, class...>
  friend class replicated_type;

  uint32_t version_ = 1;
  on_throw thrown_ = on_throw::quarantine;
  bool has_own_thread_ = false;
  bool undoes_refusals_ = false;
};

template <class Interface, class State>
[[nodiscard]] constexpr auto replicated() {
  static_assert(has_single_results<Interface>,
                "caucus: a message of a replicated actor has one result: a pair, a tuple or a type "
                "of your own can have several values");
  if constexpr (has_single_results<Interface>)
    return replicated_type<Interface, State>{};
  else
    return handlers::refused{};
}

} // namespace caucus
