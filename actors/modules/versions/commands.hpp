#pragma once

#include "actors/call/own_commands.hpp"

namespace caucus::commands {

inline constexpr own_command switch_version{18}; ///< `version_record`
/// A query. The answer is the serial of the record in force.
inline constexpr own_command group_version{19};
/// A query. The answer is the `type_versions` of the replica's program.
inline constexpr own_command program_types{20};
inline constexpr own_command convert_result{21}; ///< A query: `result_conversion`
/// `version_record`, and an encoded `program_layout`
inline constexpr own_command record_layout{22};

} // namespace caucus::commands

namespace caucus {

/// A query that has a node write a result again, for a caller whose program is older.
struct result_conversion {
  uint32_t message = 0;
  type_versions known{}; ///< The newest versions that the caller reads.
  std::string result{};
};

template <class F>
auto inspect(F& f, result_conversion& x) {
  return f(x.message, x.known, x.result);
}

} // namespace caucus
