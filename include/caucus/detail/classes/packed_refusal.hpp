#pragma once

#include "caucus/refusal.hpp"

namespace caucus::classes {

inline constexpr char refusal_type_name[] = "caucus::refusal";

/// A refusal is stored as one text, because every release appends a text to an `or_else` message.
std::string pack(const refusal& reason);
/// Any other text becomes the message of a refusal without a code.
refusal unpack(std::string text);

} // namespace caucus::classes
