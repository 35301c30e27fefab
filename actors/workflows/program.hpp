#pragma once

#include "actors/classes/definition.hpp"
#include "caucus/detail/workflows/messages.hpp"

namespace caucus::workflows {

/// What this program has for one kind of workflows.
struct program {
  const classes::definition* kind = nullptr;
  entry_function create = nullptr;
  std::chrono::nanoseconds retention{};

  [[nodiscard]] const classes::message_definition& run() const { return kind->messages.front(); }
};

/// Writes values again, in at most these versions. Nothing if they don't decode.
std::optional<std::string> convert(const classes::value_list& types, std::string_view bytes,
                                   const type_versions* limits);
/// The same for values that this program has written.
std::string lowered(const classes::value_list& types, const std::string& bytes,
                    const type_versions* limits);
/// As JSON, for people.
std::string values_as_text(const classes::value_list& values, std::string_view bytes);

} // namespace caucus::workflows
