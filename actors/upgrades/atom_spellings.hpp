#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace caucus::upgrades {

/// The name that a message has in a program that is built with the other version of CAF. Its
/// predefined atoms are called `add` in 0.17, and `add_atom` in 1.x. Other names stay as they are.
std::string other_spelling(std::string_view message);

/// The id of `other_spelling`.
uint32_t other_id(std::string_view message);

} // namespace caucus::upgrades
