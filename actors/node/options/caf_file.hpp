#pragma once

#include "persistence/disk/saved_text.hpp"

#include <map>
#include <string>
#include <vector>

namespace caucus {

/// What CAF calls `name` in that section, or outside of all if it is empty.
std::string joined_name(const std::string& section, const std::string& name);

/// CAF's configuration file, made ready for CAF's parser, which takes a byte-order mark, a comment
/// of another kind or a missing bracket at the end for a reason to stop or, worse, to ignore a
/// part.
class caf_file {
public:
  /// `not_found` if there is none; the other errors name file, line and column.
  static result<caf_file> read(const std::string& path);
  static result<caf_file> parse(const saved_text& from);

  /// Without comments; all else is in its line and column.
  [[nodiscard]] const std::string& text() const noexcept { return text_; }

  /// Where `name` stands in its section, such as "line 3, column 5"; else empty.
  [[nodiscard]] std::string place(const std::string& section, const std::string& name) const;

private:
  class scanner;

  explicit caf_file(const saved_text& from) : origin_{from}, text_{from.text()} {}

  saved_text origin_;
  std::string text_;
  std::map<std::string, size_t, std::less<>> names_; ///< `section.name`, and where it stands.
};

} // namespace caucus
