#pragma once

#include <cstdint>
#include <fstream>
#include <string>

namespace caucus_tool {

/// Reads a text file of any size as `saved_text` would, in blocks of whole lines. Throws `failure`.
class line_file {
public:
  explicit line_file(const std::string& path);

  /// Empty at the end.
  std::string next_block();
  [[nodiscard]] uint64_t percent_read() const { return size_ == 0 ? 100 : read_ * 100 / size_; }

private:
  void read_more();
  /// How many of the pending bytes are whole lines.
  [[nodiscard]] size_t whole_bytes() const;
  [[nodiscard]] size_t unit_bytes() const { return mark_.empty() ? 1 : 2; }

  std::ifstream file_;
  uint64_t size_ = 0;
  uint64_t read_ = 0;
  uint64_t lines_ = 0;
  std::string mark_; ///< The byte-order mark of UTF-16. Empty for UTF-8.
  std::string pending_;
};

} // namespace caucus_tool
