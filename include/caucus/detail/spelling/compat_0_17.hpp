#pragma once

// compat.hpp's words as CAF 0.17 spells them.

#include <caf/atom.hpp>
#include <caf/detail/stringification_inspector.hpp>
#include <caf/error.hpp>
#include <caf/make_message.hpp> // What result.hpp forgets.
#include <caf/meta/annotation.hpp>
#include <caf/meta/load_callback.hpp>
#include <caf/meta/save_callback.hpp>
#include <caf/optional.hpp>
#include <caf/replies_to.hpp>
#include <caf/result.hpp>
#include <caf/type_erased_tuple.hpp>
#include <caf/typed_actor.hpp>

#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

namespace caucus::spelling {

template <class T>
inline constexpr bool is_standard_optional = false;
template <class T>
inline constexpr bool is_standard_optional<std::optional<T>> = true;

} // namespace caucus::spelling

// Of optional values CAF 0.17 knows only its own. It looks for an `inspect` where its inspectors
// are, so the one for std::optional is there. A program may have written the same: `T&` makes these
// the more general ones, and overload resolution takes the program's.

namespace caf {

template <class Processor, class T>
requires caucus::spelling::is_standard_optional<T> error inspect(Processor& f, T& x) {
  bool has_value = x.has_value();
  if (auto failed = f(has_value))
    return failed;
  if constexpr (Processor::writes_state) {
    if (has_value)
      x.emplace();
    else
      x.reset();
  }
  return has_value ? f(*x) : error{};
}

namespace detail {

template <class T>
requires caucus::spelling::is_standard_optional<T>
void inspect(stringification_inspector& f, T& x) {
  if (x)
    f(*x);
  else
    f(none);
}

} // namespace detail

} // namespace caf

namespace caucus::spelling {

using content = caf::type_erased_tuple;

template <class Signature>
struct of;
template <class Result, class... Args>
struct of<caf::result<Result>(Args...)> {
  using type = typename caf::replies_to<Args...>::template with<Result>;
};
template <class... Args>
struct of<caf::result<void>(Args...)> {
  using type = caf::reacts_to<Args...>;
};

template <class Signature>
struct read;
template <class... Args, class Result>
struct read<caf::typed_mpi<caf::detail::type_list<Args...>, caf::output_tuple<Result>>> {
  using type = signature<Result, Args...>;
};

template <class T, class OnValue, class OnError>
void take(const caf::result<T>& x, OnValue&& on_value, OnError&& on_error) {
  const bool is_error = x.flag == caf::rt_error;
  if (is_error && x.err)
    on_error(x.err);
  else if (!is_error && x.flag != caf::rt_value)
    throw std::logic_error{
      "a replicated handler must return its answer itself: it can't delegate or answer later"};
  else if constexpr (std::is_void_v<T>)
    on_value(); // Also for an error that is none: what a check returns that found nothing.
  else if (is_error)
    throw std::logic_error{"a replicated handler returned neither a value nor an error"};
  else
    on_value(x.value.template get_as<T>(0));
}

template <class T>
inline constexpr bool is_atom = false;
template <caf::atom_value Value>
inline constexpr bool is_atom<caf::atom_constant<Value>> = true;

template <class Atom>
std::string text_of_atom() {
  return caf::to_string(Atom::value);
}

template <class T>
std::string name_of_id() {
  return caf::type_name<T>::value;
}

template <class T>
inline constexpr bool is_optional<caf::optional<T>> = true;

/// Whether CAF takes such a value into a message.
template <class T>
inline constexpr bool is_sendable =
  caf::detail::is_serializable<T>::value || caf::allowed_unsafe_message_type<T>::value;
template <class T>
inline constexpr bool is_sendable<std::optional<T>> = is_sendable<T>;
/// Which types those are says an id that each of them needs.
inline constexpr bool wants_ids = false;

template <class T>
requires caf::meta::is_annotation<T>::value inline constexpr bool is_note<T> = true;

template <bool IsSaving, class T>
caf::error run_note(T& x) {
  if constexpr (IsSaving ? caf::meta::is_save_callback<T>::value
                         : caf::meta::is_load_callback<T>::value)
    return x.fun();
  return {};
}

template <class F>
using inspect_result = typename F::result_type;
template <class F>
inline constexpr bool is_saving = F::reads_state;

template <class F, class... Ts>
typename F::result_type each(F& f, Ts&&... fields) {
  return f(std::forward<Ts>(fields)...);
}

template <class F, class Done, class... Ts>
typename F::result_type each_then(F& f, Done&& done, Ts&&... fields) {
  if constexpr (F::reads_state) {
    return f(fields...);
  } else if constexpr (std::is_void_v<typename F::result_type>) {
    f(fields...);
    done();
  } else {
    auto status = f(fields...);
    done();
    return status;
  }
}

template <class F, class Walk>
typename F::result_type object(F& f, const char*, Walk&& walk) {
  return walk(f);
}

/// For messages that leave the process.
template <class... Blocks, class Config>
void register_messages(Config& config) {
  (config.template add_message_types<Blocks>(), ...);
}

/// A module of CAF's, with its messages.
template <class Module, class Config>
void load(Config& config) {
  config.template load<Module>();
}

/// Of CAF's scheduler.
template <class Config>
void set_policy(Config& config, const char* name) {
  config.set("scheduler.policy", caf::atom_from_string(std::string_view{name}));
}
template <class Config>
void set_threads(Config& config, size_t threads) {
  config.set("scheduler.max-threads", threads);
}

/// Only the system knows what an error's code means.
template <class System>
std::string render(const System& system, const caf::error& why) {
  return system.render(why);
}

template <class Archive>
class inspector {
protected:
  static caf::error result_of(caf::error inspected) { return inspected; }
};

} // namespace caucus::spelling
