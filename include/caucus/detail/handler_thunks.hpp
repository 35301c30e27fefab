#pragma once

// From a handler's type to a row of the table, and one sentence for each mistake. The types that a
// sentence is about stand in the compiler's note below it.

#include "caucus/detail/handler_table.hpp"
#include "caucus/detail/json_writer.hpp"

#include <array>
#include <stdexcept>
#include <typeinfo>

namespace caucus::handlers {

template <class... Ts>
struct list {};

/// After a mistake: takes whatever follows, so that there is one error and not five.
struct refused {
  template <class Handler>
  constexpr refused command(Handler) const {
    return {};
  }
  template <class Handler>
  constexpr refused query(Handler) const {
    return {};
  }
  constexpr refused throwing(on_throw) const { return {}; }
  constexpr refused undoing_refusals() const { return {}; }
  constexpr refused detached() const { return {}; }
  constexpr refused version(uint32_t) const { return {}; }
  template <class... Ts>
  constexpr refused expose(const Ts&...) const {
    return {};
  }
  template <class Handle>
  operator Handle() const;
};

// -- what a handler looks like ----------------------------------------------------

/// A handler can't want to change a message's values: no message has such a type.
template <class T>
using argument =
  std::conditional_t<std::is_lvalue_reference_v<T> && !std::is_const_v<std::remove_reference_t<T>>,
                     T, std::decay_t<T>>;

template <class Result, class State, class... Rest>
struct shape_of {
  using result = Result;
  using state = State;
  static constexpr bool wants_context = false;
  static constexpr bool wants_effects = false;
  using args = list<argument<Rest>...>;
};
template <class Result, class State, class... Rest>
struct shape_of<Result, State, const context&, Rest...> : shape_of<Result, State, Rest...> {
  static constexpr bool wants_context = true;
};
template <class Result, class State, class... Rest>
struct shape_of<Result, State, effects&, Rest...> : shape_of<Result, State, Rest...> {
  static constexpr bool wants_context = true;
  static constexpr bool wants_effects = true;
};

template <class Call>
struct shape;
template <class C, class Result, class... Args>
struct shape<Result (C::*)(Args...) const> : shape_of<Result, Args...> {};
template <class C, class Result, class... Args>
struct shape<Result (C::*)(Args...) const noexcept> : shape_of<Result, Args...> {};

template <class Handler>
concept has_one_call = requires {
  typename shape<decltype(&Handler::operator())>::args;
};

/// Keeps itself, on disk: it tells up to which command it has everything, and is made with its
/// actor's name.
template <class State>
concept keeps_itself = requires(const State& x) {
  x.applied_index();
};

template <class Args, class... Signatures>
struct find_signature {
  using type = void;
};
template <class Args, class First, class... Others>
struct find_signature<Args, First, Others...>
  : std::conditional_t<std::is_same_v<Args, typename First::template args<list>>,
                       std::type_identity<First>, find_signature<Args, Others...>> {};

template <class Result, class Promised>
inline constexpr bool keeps_promise =
  std::is_same_v<Result, Promised> || std::is_same_v<Result, caf::result<Promised>>;

// -- the sentences ----------------------------------------------------------------

template <class Handler, bool Ok>
struct the_handler {
  static_assert(Ok, "caucus: a handler must be a lambda or function object with exactly one "
                    "operator(), which is const and has no 'auto' parameters");
};
template <class Handler, bool Ok>
struct the_handlers_captures {
  static_assert(Ok, "caucus: a handler must not capture: whatever it needs belongs in the State, "
                    "the message or the context (captures differ between replicas)");
};
template <class FirstParameter, class State, bool Ok>
struct the_commands_state {
  static_assert(Ok, "caucus: the first parameter of a command must be 'State&'. If the handler "
                    "only reads, declare it with .query(...)");
};
template <class FirstParameter, class State, bool Ok>
struct the_querys_state {
  static_assert(Ok,
                "caucus: the first parameter of a query must be 'const State&': queries bypass the "
                "log and must not change the state. If the handler changes the state, declare it "
                "with .command(...)");
};
template <class Handler, bool Ok>
struct the_querys_effects {
  static_assert(Ok, "caucus: a query must not have effects: it isn't in the log, so nothing would "
                    "keep them. Declare the handler with .command(...)");
};
template <class State, bool Ok>
struct the_kept_states_effects {
  static_assert(Ok, "caucus: a state with applied_index() must not have effects: after a restart "
                    "its commands aren't executed again, so nothing would remember them");
};
template <class State, bool Ok>
struct the_kept_state {
  static_assert(Ok, "caucus: a state with applied_index() must have a constructor that takes its "
                    "actor's name, a 'const std::string&'");
};
template <class Parameters, bool Ok>
struct the_message {
  static_assert(Ok, "caucus: the parameters of this handler (after the state and the context, by "
                    "value or 'const&') match no message of the Interface");
};
template <class HandlerReturns, class InterfacePromises, bool Ok>
struct the_result {
  static_assert(Ok, "caucus: this handler does not return what the Interface promises for its "
                    "message (types must be equal, no conversions)");
};
template <class Message, bool Ok>
struct the_only_handler_of {
  static_assert(Ok, "caucus: there is already a handler for this message");
};
template <class Message, bool Ok>
struct a_handler_for {
  static_assert(Ok, "caucus: a message of the Interface has no handler: add a .command(...) or "
                    ".query(...) for it");
};

// -- a handler and its message ----------------------------------------------------

template <class Signature, bool IsCommand, class Handler>
struct bound {
  using signature = Signature;
  using returned = typename shape<decltype(&Handler::operator())>::result;
  static constexpr bool is_command = IsCommand;

  template <class State, class... Args>
  static decltype(auto) call(State& state, effects& about, Args&&... args) {
    if constexpr (shape<decltype(&Handler::operator())>::wants_context)
      return Handler{}(state, about, std::forward<Args>(args)...);
    else
      return Handler{}(state, std::forward<Args>(args)...);
  }
};

template <class Signature, class... Bound>
inline constexpr bool is_handled = (std::is_same_v<typename Bound::signature, Signature> || ...);

template <class State, class Handler, bool IsCommand, class Signatures, class... Bound>
struct checked;
template <class State, class Handler, bool IsCommand, class... Signatures, class... Bound>
struct checked<State, Handler, IsCommand, list<Signatures...>, Bound...> {
private:
  static constexpr auto find() {
    if constexpr (!has_one_call<Handler>) {
      return std::type_identity<the_handler<Handler, false>>{};
    } else if constexpr (!std::is_empty_v<Handler>) {
      return std::type_identity<the_handlers_captures<Handler, false>>{};
    } else {
      using looks = shape<decltype(&Handler::operator())>;
      using wanted = std::conditional_t<IsCommand, State&, const State&>;
      using signature = typename find_signature<typename looks::args, Signatures...>::type;
      if constexpr (!std::is_same_v<typename looks::state, wanted>) {
        if constexpr (IsCommand)
          return std::type_identity<the_commands_state<typename looks::state, State, false>>{};
        else
          return std::type_identity<the_querys_state<typename looks::state, State, false>>{};
      } else if constexpr (!IsCommand && looks::wants_effects) {
        return std::type_identity<the_querys_effects<Handler, false>>{};
      } else if constexpr (looks::wants_effects && keeps_itself<State>) {
        return std::type_identity<the_kept_states_effects<State, false>>{};
      } else if constexpr (std::is_void_v<signature>) {
        return std::type_identity<the_message<typename looks::args, false>>{};
      } else if constexpr (!keeps_promise<typename looks::result, typename signature::result>) {
        return std::type_identity<
          the_result<typename looks::result, typename signature::result, false>>{};
      } else if constexpr (is_handled<signature, Bound...>) {
        return std::type_identity<the_only_handler_of<typename looks::args, false>>{};
      } else {
        return std::type_identity<handlers::bound<signature, IsCommand, Handler>>{};
      }
    }
  }

public:
  using bound = typename decltype(find())::type;
  static constexpr bool is_sound = requires { bound::is_command; };
};

/// Each signature has its handler.
template <class Signatures, class... Bound>
struct complete;
template <class... Signatures, class... Bound>
struct complete<list<Signatures...>, Bound...>
  : a_handler_for<typename Signatures::template args<list>, is_handled<Signatures, Bound...>>... {};

/// Converts to this type and no other, unlike a number.
template <class T>
struct exactly {
  template <class U>
  requires std::is_same_v<U, T>
  operator U() const;
};

/// The state's own operator() for a message.
template <class State, class Signature, class Args = typename Signature::template args<list>>
struct member;
template <class State, class Signature, class... Args>
struct member<State, Signature, list<Args...>> {
private:
  /// As it is, or with what it wants to know in front of the message.
  template <class On, class About>
  static constexpr bool runs =
    std::is_invocable_v<On&, exactly<Args>...> || std::is_invocable_v<On&, About, exactly<Args>...>;
  template <class On, class About>
  using result_of =
    std::conditional_t<std::is_invocable_v<On&, Args...>, std::invoke_result<On&, Args...>,
                       std::invoke_result<On&, About, Args...>>;

public:
  using signature = Signature;
  static constexpr bool is_query = runs<const State, const context&>;
  static constexpr bool is_command = !is_query;
  static constexpr bool is_there = is_query || runs<State, effects&>;
  static_assert(is_there,
                "caucus: by_class(): the State has no operator() that takes just what a message of "
                "the Interface has");
  static constexpr bool wants_effects = is_command && !runs<State, const context&>;
  static_assert(
    sizeof(the_kept_states_effects<State, !(is_there && wants_effects && keeps_itself<State>)>)
    > 0);
  using returned = typename std::conditional_t<
    is_query, result_of<const State, const context&>,
    std::conditional_t<is_there, result_of<State, effects&>,
                       std::type_identity<typename Signature::result>>>::type;
  static constexpr bool is_kept = keeps_promise<returned, typename Signature::result>;
  static_assert(sizeof(the_result<returned, typename Signature::result, is_kept>) > 0);

  template <class Target, class... Given>
  static decltype(auto) call(Target& state, effects& about, Given&&... args) {
    if constexpr (std::is_invocable_v<Target&, Given...>)
      return state(std::forward<Given>(args)...);
    else
      return state(about, std::forward<Given>(args)...);
  }
};

// -- rows -------------------------------------------------------------------------

template <class T>
versioned_value versions_in() {
  versioned_value found;
  if constexpr (!std::is_void_v<T>) {
    try { // The application's `inspect` may refuse a default value.
      archive_writer::list_types<T>(found.types);
    } catch (const std::exception&) {
      found.types.clear();
    }
    if (!found.types.empty())
      found.convert = convert_value<T>;
  }
  return found;
}

template <class State, class Bound, class Args>
struct thunks;
template <class State, class Bound, class... Args>
struct thunks<State, Bound, list<Args...>> {
  using result = typename Bound::signature::result;
  using argument_tuple = std::tuple<Args...>;
  using reads = std::conditional_t<Bound::is_command, State, const State>;

  static bool matches(const spelling::content& asked) { return asked.match_elements<Args...>(); }

  static caf::error write_arguments(const spelling::content& asked, std::string& to) {
    return write_each(asked, to, std::index_sequence_for<Args...>{});
  }

  static bool can_read(std::string_view arguments) {
    std::tuple<Args...> args;
    archive_reader from{arguments};
    return !from(args) && from.at_end();
  }

  static void run(void* state, effects& about, std::string_view arguments, std::string& to) {
    std::tuple<Args...> args;
    archive_reader from{arguments};
    if (auto failed = from(args))
      throw unreadable_command{"a command's arguments don't decode: " + to_string(failed)};
    if (!from.at_end())
      throw unreadable_command{"there are extra bytes after a command's arguments"};
    auto& on = *static_cast<reads*>(state);
    auto call = [&](auto&... each) -> decltype(auto) {
      return Bound::call(on, about, std::move(each)...);
    };
    if constexpr (std::is_void_v<decltype(std::apply(call, args))>) {
      std::apply(call, args);
      write_value(to);
    } else {
      write_returned<result>(std::apply(call, args), about.type_limits(), to);
    }
  }

private:
  template <size_t... Is>
  static caf::error write_each(const spelling::content& asked, std::string& to,
                               std::index_sequence<Is...>) {
    return archive_writer{to}(asked.get_as<Args>(Is)...);
  }
};

template <class State, class Bound>
handler_row row_of() {
  using args = typename Bound::signature::template args<list>;
  using calls = thunks<State, Bound, args>;
  auto name = name_of(static_cast<args*>(nullptr));
  const auto id = hash_of(name);
  return {id,
          std::move(name),
          Bound::is_command,
          calls::matches,
          calls::write_arguments,
          calls::can_read,
          calls::run,
          read_result<typename Bound::signature::result>,
          name_of_result<typename Bound::signature::result>(),
          versions_in<typename calls::argument_tuple>(),
          versions_in<typename calls::result>(),
          archive_writer::describe_layout<typename calls::argument_tuple>,
          !std::is_same_v<typename Bound::returned, typename calls::result>};
}

template <class State>
state_operations operations_of() {
  state_operations x;
  x.make = [](const std::string& actor) {
    if constexpr (!keeps_itself<State>)
      return state_operations::pointer{std::make_shared<State>()};
    else if constexpr (std::is_constructible_v<State, const std::string&>)
      return state_operations::pointer{std::make_shared<State>(actor)};
    else
      return static_cast<void>(sizeof(the_kept_state<State, false>)), state_operations::pointer{};
  };
  if constexpr (std::is_copy_constructible_v<State>)
    x.copy = [](const void* state) {
      return state_operations::pointer{std::make_shared<State>(*static_cast<const State*>(state))};
    };
  x.save = [](const void* state, std::string& gathered, archive_sink* into,
              const type_versions* limits) {
    return archive_writer{gathered, into, limits}(*static_cast<const State*>(state));
  };
  x.load = [](void* state, archive_source& from) {
    archive_reader reader{from};
    auto failed = reader(*static_cast<State*>(state));
    if (!failed && !reader.at_end())
      failed = archive_reader::malformed("there are extra bytes after the state");
    return failed;
  };
  x.write_json = [](const void* state, json_codec::sink& to) {
    return json_codec::writer{to}(*static_cast<const State*>(state));
  };
  if constexpr (keeps_itself<State>) {
    x.applied_index = [](const void* state) -> uint64_t {
      return static_cast<const State*>(state)->applied_index();
    };
    x.outline = [](std::string& to, const type_versions*) { // A second one of it may not be there.
      to += typeid(State).name();
      return caf::error{};
    };
  } else {
    x.outline = archive_writer::outline<State>;
    x.list_types = archive_writer::list_types<State>;
    x.convert = convert_value<State>;
    x.describe_layout = archive_writer::describe_layout<State>;
  }
  if constexpr (requires(const State& state) { std::string{state.describe()}; })
    x.describe = [](const void* state) -> std::string {
      return static_cast<const State*>(state)->describe();
    };
  return x;
}

/// Only kinds of named actors compile the reading of a state from JSON.
template <class Type>
handler_table table_with_export(const Type& type) {
  auto table = type.table();
  if constexpr (requires { typename Type::state_type; }) {
    table.state.export_json = table.state.write_json;
    table.state.import_json = [](void* state, json_codec::cursor& from) {
      return json_codec::reader{from}(*static_cast<typename Type::state_type*>(state));
    };
  }
  return table;
}

} // namespace caucus::handlers
