#pragma once

#include "base/result.hpp"

#include <caf/config_option_set.hpp>

#include <functional>
#include <string>
#include <vector>

namespace caucus {

/// A command line for CAF, whose versions read different ones: 0.17 neither `--name value` nor
/// `--switch=false`, and all of them take `--switch false` for true, and stop there.
struct caf_words {
  std::vector<std::string>
    words;                      ///< Each option as `--name=value`, a switch that is on as `--name`.
  std::vector<std::string> off; ///< Switches that are off at the end: `category.name`.

  /// Unknown options and wrong values of switches are refused; CAF judges the other values.
  /// The values of a repeated list are joined. Two different values are refused if `is_single`
  /// holds for the option's name, which it gets without dashes.
  static result<caf_words> read(const caf::config_option_set& options,
                                const std::vector<std::string>& given,
                                const std::function<bool(const std::string&)>& is_single);
};

} // namespace caucus
