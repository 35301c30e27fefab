#pragma once

// Where CAF 0.17 and CAF 1.x spell the same thing differently, and nothing else. Programs that use
// these names read the same on both; what stands behind them is in detail/spelling.

#include "caucus/detail/spelling/compat.hpp"

// Defined for each CAF in `spelling`:
//   content                      a message's elements, whatever holds them
//   of, read                     a signature as CAF has it, and back
//   take                         hands a result to `on_value` (no argument if there is none) or
//                                `on_error`
//   is_atom, text_of_atom        the text as its declaration has it
//   name_of_id                   a type's name, as CAF_ADD_TYPE_ID has it
//   is_sendable, wants_ids       which values a message can have
//   is_optional, is_note, run_note    what else CAF's inspectors know
//   each, object                 inspects fields, or whatever `walk` does
//   each_then                    and runs `done` once they are read
//   inspect_result, is_saving    what an `inspect` returns, and whether it only reads the value
//   inspector                    what an `inspect` function expects of an archive
//   register_messages, load, set_policy, set_threads    to set up a system
//   render                       an error's text

namespace caucus {

namespace spelling {

template <class Signature>
concept has_one_result = requires {
  typename read<Signature>::type;
};

template <class List>
inline constexpr bool have_one_result = false;
template <template <class...> class List, class... Signatures>
inline constexpr bool have_one_result<List<Signatures...>> = (has_one_result<Signatures> && ...);

template <class List, template <class...> class Template>
struct read_all;
template <template <class...> class List, class... Signatures, template <class...> class Template>
struct read_all<List<Signatures...>, Template> {
  using type = Template<typename read<Signatures>::type...>;
};

} // namespace spelling

/// The type of an actor's handle: `interface<caf::result<int64_t>(add_atom, int64_t), …>`.
template <class... Signatures>
using interface = caf::typed_actor<typename spelling::of<Signatures>::type...>;

/// `Template<signature<Result, Args…>, …>` of the messages of an interface.
template <class Interface, template <class...> class Template>
using signatures_of = typename spelling::read_all<typename Interface::signatures, Template>::type;

/// Whether each message of an interface has one result, or none.
template <class Interface>
inline constexpr bool has_single_results =
  spelling::have_one_result<typename Interface::signatures>;

/// What an error says, for people.
template <class System>
std::string render(const System& system, const caf::error& why) {
  return spelling::render(system, why);
}

} // namespace caucus
