#pragma once

#include "persistence/disk/saved_text.hpp"

#include <vector>

namespace caucus {

/// A line that has more than white space and comments.
struct content_line {
  size_t number = 0;
  std::string_view text;

  /// An error that names the line.
  [[nodiscard]] error refuse(const std::string& why) const {
    return {errc::invalid_option, "line " + std::to_string(number) + ": " + why};
  }
};

/// A line of the form `NAME = VALUE`.
struct setting_line {
  std::string name;       ///< Such as `tick-ms`, also for `Tick_MS` and `--tick-ms`.
  std::string_view value; ///< Without quotes and comments.
};

/// The lines refer to the text of `file`.
std::vector<content_line> lines_with_content(const saved_text& file);

result<setting_line> parse_setting(const content_line& line);

} // namespace caucus
