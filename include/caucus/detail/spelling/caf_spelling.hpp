#pragma once

// What only the library says differently to CAF 0.17 and CAF 1.x; what programs say as well is in
// caucus/compat.hpp.

#include "caucus/compat.hpp"
#include "caucus/detail/spelling/run_queue.hpp"

#include <caf/abstract_actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/actor_registry.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/config_option.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/make_config_option.hpp>
#include <caf/settings.hpp>

#include <optional>
#include <string>
#include <typeindex>
#include <vector>

namespace caucus::spelling {

/// Whose request the response becomes instead, the last first: in CAF's compositions `f * actor`,
/// which 1.0 has no longer.
using stages = std::vector<caf::strong_actor_ptr>;

#if CAUCUS_CAF_VERSION < 10000

inline stages take_stages(caf::mailbox_element& asked) { return std::move(asked.stages); }

/// A message for `enqueue`.
template <class T>
caf::mailbox_element_ptr element(caf::strong_actor_ptr from, caf::message_id id, T&& what,
                                 stages then = {}) {
  return caf::make_mailbox_element(std::move(from), id, std::move(then), std::forward<T>(what));
}

#else

inline stages take_stages(caf::mailbox_element&) { return {}; }

template <class T>
caf::mailbox_element_ptr element(caf::strong_actor_ptr from, caf::message_id id, T&& what,
                                 const stages& = {}) {
  return caf::make_mailbox_element(std::move(from), id, std::forward<T>(what));
}

#endif

/// One-way, in the name of `from`.
template <class Handle, class T>
void post(const Handle& to, caf::strong_actor_ptr from, T&& what) {
  caf::actor_cast<caf::abstract_actor*>(to)->enqueue(
    element(std::move(from), caf::make_message_id(), std::forward<T>(what)), nullptr);
}

#if CAUCUS_CAF_VERSION < 1800

/// CAF's library and a program share one object for each type of option. The library expects the
/// program to have filled it before it runs, as g++ does. clang++ without optimization doesn't, and
/// then CAF crashes at the first option that is given.
inline void complete_option_types() {
  const auto complete = [](auto* known, auto of) {
    using type = decltype(of);
    known->check = caf::detail::check_impl<type>;
    known->store = caf::detail::store_impl<type>;
    known->get = caf::detail::get_impl<type>;
    known->parse = caf::detail::parse_impl_delegate<type>;
    return true;
  };
  [[maybe_unused]] static const bool is_done =
    complete(caf::detail::option_meta_state_instance<bool>(), bool{})
    && complete(caf::detail::option_meta_state_instance<size_t>(), size_t{})
    && complete(caf::detail::option_meta_state_instance<std::string>(), std::string{});
}

/// Whether an actor has taken a message: nobody is told.
using enqueued = void;

/// The actor that the program has registered under a name; null: none.
inline caf::strong_actor_ptr registered(caf::actor_system& system, const std::string& name) {
  constexpr size_t atom_letters_max = 10;
  return name.size() <= atom_letters_max
           ? system.registry().get<caf::strong_actor_ptr>(caf::atom_from_string(name))
           : nullptr;
}

/// Whether the program has chosen how its actors are scheduled.
inline bool has_policy(const caf::actor_system_config& config) {
  return static_cast<bool>(caf::get_if<caf::atom_value>(&config.content, "scheduler.policy"));
}

/// Whether an option can have this value.
inline bool can_be(const caf::config_option& option, const caf::config_value& value) {
  return !option.check(value);
}

/// Gives the option what its name has in the file: CAF does so for `[section]`, not for
/// `section { … }`.
inline void take(const caf::config_option& option, const caf::config_value& value) {
  if (can_be(option, value))
    option.store(value);
}

/// A number or a switch; nothing if it is none, or doesn't fit.
template <class T>
std::optional<T> value_as(const caf::config_value& value) {
  const auto found = caf::get_if<T>(&value);
  return found ? std::optional<T>{*found} : std::nullopt;
}

/// What CAF's parser says about a file.
inline std::string syntax_fault(const caf::error& why) {
  const auto& place = why.context();
  if (!place.match_elements<caf::settings>())
    return caf::actor_system_config::render(why);
  const auto number = [&](caf::string_view name) {
    return caf::get_or(place.get_as<caf::settings>(0), name, int64_t{0});
  };
  // A line's end is the next line's first column for CAF.
  const auto line = number("line") - (number("line") > 1 && number("column") == 1 ? 1 : 0);
  return "line " + std::to_string(line)
         + ": CAF can't read this: it expects one name=value a line, and texts in \"quotation "
           "marks\"";
}

/// How an option's name is given.
inline std::string option_name(std::string name) { return name; }

/// Where CAF looks for its file if nobody names one; empty: it searches by itself.
inline std::string usual_file(const caf::actor_system_config& config, const char* given) {
  return given ? given : config.config_file_path;
}

inline caf::error parse(caf::actor_system_config& config, int argc, char** argv,
                        const char* usual_file) {
  return config.parse(argc, argv, usual_file);
}

/// The file that a configuration was read from, or would be; empty: none.
inline std::string config_file(const caf::actor_system_config& config) {
  return config.config_file_path;
}

inline void set_config_file(caf::actor_system_config& config, std::string path) {
  config.config_file_path = std::move(path);
}

/// Whether such a message can leave the process.
template <class T>
bool can_write(const caf::actor_system& system) {
  return system.config().type_names_by_rtti.contains(typeid(T));
}

/// An element as text.
inline std::string text_at(const caf::message& all, size_t position) {
  return all.stringify(position);
}

#else

inline void complete_option_types() {}

using enqueued = bool;

inline caf::strong_actor_ptr registered(caf::actor_system& system, const std::string& name) {
  return system.registry().get<caf::strong_actor_ptr>(name);
}

inline bool has_policy(const caf::actor_system_config& config) {
  return static_cast<bool>(caf::get_if<std::string>(&config.content, "caf.scheduler.policy"));
}

/// Without the last comma CAF would take the option from the environment, where ID or DATA is
/// anybody's.
inline std::string option_name(std::string name) {
  return std::move(name) + (CAUCUS_CAF_VERSION < 1905 ? "" : ",,");
}

/// CAF has refused the others when it read them.
inline bool can_be(const caf::config_option&, const caf::config_value&) { return true; }

inline void take(const caf::config_option&, const caf::config_value&) {}

template <class T>
std::optional<T> value_as(const caf::config_value& value) {
  const auto found = caf::get_as<T>(value);
  return found ? std::optional<T>{*found} : std::nullopt;
}

inline std::string syntax_fault(const caf::error& why) { return caf::to_string(why); }

inline std::string usual_file(const caf::actor_system_config&, const char* given) {
  return given ? given : "";
}

inline caf::error parse(caf::actor_system_config& config, int argc, char** argv, const char*) {
  return config.parse(argc, argv);
}

inline std::string config_file(const caf::actor_system_config& config) {
  const auto* path = caf::get_if<std::string>(&config.content, "config-file");
  return path ? *path : std::string{};
}

inline void set_config_file(caf::actor_system_config& config, std::string path) {
  config.set("global.config-file", std::move(path));
}

template <class T>
bool can_write(const caf::actor_system&) {
  return !caf::query_type_name(caf::type_id_v<T>).empty();
}

inline std::string text_at(const caf::message& all, size_t position) {
  std::string text;
  const auto& type = caf::detail::global_meta_objects()[all.type_at(position)];
  type.stringify(text, all.data().at(position));
  return text;
}

#endif

} // namespace caucus::spelling
