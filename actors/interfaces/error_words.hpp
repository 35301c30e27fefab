#pragma once

#include "base/result.hpp"
#include "caucus/compat.hpp"
#include "caucus/outcome_error.hpp"

#include <caf/error.hpp>

#include <string>

namespace caucus {

/// A reason that was given in words, without CAF's brackets around it.
inline std::string words_of(const caf::error& why) {
  const auto& context = why.context();
  return context.match_elements<std::string>() ? context.get_as<std::string>(0) : to_string(why);
}

/// An error of CAF's own gets the code `otherwise`. The default leaves open whether the request was
/// executed.
inline error to_error(const caf::error& why, errc otherwise = errc::leadership_lost) {
  const bool has_code = is_not_executed(why) || is_unknown(why);
  return {has_code ? static_cast<errc>(why.code()) : otherwise, words_of(why)};
}

} // namespace caucus
