#pragma once

#include "caucus/refusal.hpp"

#include <string_view>

namespace caucus {

/// A handler's error as `handlers::write_error` has written it, without the first byte.
struct written_error {
  uint8_t code = 0;         ///< CAF's.
  refusal reason;           ///< Its code is empty unless the handler has returned a refusal.
  size_t refusal_bytes = 0; ///< Of the refusal's code and status, which come last.
};

/// From the bytes alone: the text becomes replicated state, and CAF's words differ between its
/// versions.
written_error read_written_error(std::string_view written);

/// A refusal's code and status, as they follow its error.
std::string refusal_trailer(const refusal& reason);

/// The text that is appended to the arguments of the `or_else` message `continuation`.
std::string failure_argument(std::string_view continuation, refusal reason);

/// No workflow has the name.
inline constexpr char not_found_code[] = "not_found";
/// A workflow with other arguments has the name.
inline constexpr char name_taken_code[] = "name_taken";
/// The answer of a workflow that has no result yet.
inline constexpr char unfinished_code[] = "workflow_unfinished";
refusal unfinished();
bool is_unfinished(std::string_view result);

} // namespace caucus
