#pragma once

#include "caucus/detail/handler_table.hpp"

#include <optional>

namespace caucus {

/// Null if the rows don't have this message, in the spelling of either CAF.
const handler_row* find_row(std::span<const handler_row> rows, uint32_t id);

/// The request with its arguments in the versions of `limits`. Nothing if it has no newer ones, or
/// can't be converted, or would lose a field although that isn't allowed.
std::optional<shared_bytes> convert_request(std::span<const handler_row> rows,
                                            std::string_view request, const type_versions& limits,
                                            bool may_lose_fields = false);

} // namespace caucus
