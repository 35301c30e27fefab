#pragma once

#include "caucus/detail/handler_table.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace caucus::upgrades {

// The fields of the types that a program stores (ADR 0057). Pure. These types are on disk
// (docs/internals/typed-values.md).

/// One stored value. The members of tuples and of types without a version count as fields of the
/// type around them, because the bytes don't show such nesting.
struct field_layout {
  std::string name{}; ///< Empty if it has none.
  std::string type{}; ///< Such as `int64`, `text`, `list` or `versioned type`.
  uint32_t first_version = 1;
  uint32_t end_version = layout_sink::no_end;
  std::optional<uint32_t> content{}; ///< A position in `program_layout::types`.
};

template <class F>
auto inspect(F& f, field_layout& x) {
  return f(x.name, x.type, x.first_version, x.end_version, x.content);
}

/// A versioned type, the element of a container, a state, or the arguments of a message.
struct type_layout {
  std::string name{};          ///< Only of a versioned type.
  uint32_t oldest_version = 1; ///< The fields of earlier versions are unknown.
  uint32_t newest_version = 1;
  std::vector<field_layout> fields{};
};

template <class F>
auto inspect(F& f, type_layout& x) {
  return f(x.name, x.oldest_version, x.newest_version, x.fields);
}

struct program_layout {
  /// Positions in `types`, by the name of the message. The state has the empty name.
  std::map<std::string, uint32_t> roots{};
  std::vector<type_layout> types{};
};

template <class F>
auto inspect(F& f, program_layout& x) {
  return f(x.roots, x.types);
}

/// An encoded `program_layout`. All groups of a kind share one.
using layout_ptr = std::shared_ptr<const std::string>;

/// Leaves out a state or message whose `inspect` refuses a default value.
program_layout layout_of(const handler_table& table);

/// Says why the program would misread data with the recorded layout, and what to do. Returns an
/// empty string if it wouldn't, or if an operator has accepted each difference.
std::string why_misread(const program_layout& recorded, const program_layout& program,
                        const std::set<std::string>& accepted);

/// Lists the fields of the state that are newer than `limits`, such as `account.points`.
std::string list_new_fields(const program_layout& program, const type_versions& limits);

} // namespace caucus::upgrades
