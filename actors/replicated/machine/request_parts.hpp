#pragma once

#include "caucus/detail/handler_table.hpp"

#include <optional>

namespace caucus {

/// A client's command or query, taken apart.
struct request_parts {
  std::string_view head; ///< The key, the actor's name and the message's id.
  std::string_view arguments;
  uint32_t message = 0;
  bool has_key = false;

  /// Nothing for the commands and queries of Caucus itself.
  static std::optional<request_parts> of(std::string_view request);
};

/// The id of a message, and its arguments. Nothing if the bytes are too short.
std::optional<std::pair<uint32_t, std::string_view>> split_message(std::string_view bytes);

/// Null if the rows don't have this message, in the spelling of either CAF.
const handler_row* find_row(std::span<const handler_row> rows, uint32_t id);

/// The request with its arguments in the versions of `limits`. Nothing if it has no newer ones, or
/// can't be converted.
std::optional<shared_bytes> convert_request(std::span<const handler_row> rows,
                                            std::string_view request, const type_versions& limits);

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
