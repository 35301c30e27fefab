#pragma once

#include "apps/serving/whole_number.hpp"

#include <CLI/CLI.hpp>

#include <limits>
#include <string>
#include <type_traits>

namespace serving {

/// CLI11 alone takes what doesn't fit for the largest number, and -1 for the largest unsigned one.
template <class Number>
CLI::Validator whole_number(Number least = std::numeric_limits<Number>::min(),
                            Number most = std::numeric_limits<Number>::max()) {
  const auto range = "from " + std::to_string(least) + " to " + std::to_string(most);
  return {[least, most, range](std::string& text) {
            auto number = parse_whole_number<Number>(text);
            if (!number || *number < least || *number > most)
              return "'" + text + "' is not a whole number " + range;
            text = std::to_string(*number); // 010 is eight for CLI11.
            return std::string{};
          },
          most == std::numeric_limits<Number>::max() ? "" : "a number " + range};
}

/// Adds an option that takes a whole number within these limits. `type` stands for it in the help.
template <class Number>
CLI::Option* add_number(CLI::App& app, const char* name, const char* type, Number& value,
                        const char* help, std::type_identity_t<Number> least = 1,
                        std::type_identity_t<Number> most = std::numeric_limits<Number>::max()) {
  return app.add_option(name, value, help)->type_name(type)->transform(whole_number(least, most));
}

} // namespace serving
