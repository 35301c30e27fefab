#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace caucus::records {

/// Appends the steps that make `target` of `base`. Each step has new bytes, and then a range of
/// `base` (docs/internals/typed-values.md). The time is linear in both sizes.
void append_difference(std::string& to, std::string_view base, std::string_view target);

/// Nothing if the steps don't decode, or reach beyond `base`.
std::optional<std::string> apply_difference(std::string_view base, std::string_view steps);

} // namespace caucus::records
