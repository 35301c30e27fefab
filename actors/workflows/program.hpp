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
inline std::optional<conversion> convert(const classes::value_list& types, std::string_view bytes,
                                         const type_versions* limits) {
  conversion made;
  classes::reader from{bytes, made.found};
  classes::writer to{made.bytes, nullptr, limits};
  return types.copy(&from, &to) || !from.at_end() ? std::nullopt : std::optional{std::move(made)};
}

/// The same for values that this program has written.
inline std::string lowered(const classes::value_list& types, const std::string& bytes,
                           const type_versions* limits) {
  auto older = limits != nullptr && !limits->empty() ? convert(types, bytes, limits) : std::nullopt;
  return older ? older->bytes : bytes;
}

} // namespace caucus::workflows
