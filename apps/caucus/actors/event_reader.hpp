#pragma once

#include "base/result.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace caucus_tool {

/// Splits the bytes of one `text/event-stream`, as nodes write it, into events.
class event_reader {
public:
  static constexpr size_t event_bytes_max = size_t{64} << 20;

  struct event {
    std::string type; ///< Empty for a value.
    std::string id;
    std::string data;
  };

  /// The events that these bytes complete.
  caucus::result<std::vector<event>> take(std::string_view bytes);

private:
  void take_line(std::string_view line, std::vector<event>& complete);

  std::string line_; ///< Whose end hasn't come yet.
  event next_;
};

} // namespace caucus_tool
