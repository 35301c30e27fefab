#pragma once

#include "base/result.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace caucus_tool {

/// An incremental parser for the server-sent events (`text/event-stream`) of one response.
class event_reader {
public:
  static constexpr size_t event_bytes_max = size_t{64} << 20;

  struct event {
    std::string type; ///< Empty for an event that carries a query's result.
    std::string id;
    std::string data;
  };

  /// Consumes the next bytes of the stream, and returns the events that they complete.
  caucus::result<std::vector<event>> feed(std::string_view bytes);

private:
  void parse_line(std::string_view line, std::vector<event>& complete);

  std::string partial_line_; ///< The start of a line whose end hasn't arrived yet.
  event partial_event_;
};

} // namespace caucus_tool
