#pragma once

#include "apps/caucus/actors/message_caller.hpp"
#include "apps/caucus/cluster/cluster_options.hpp"

namespace caucus_tool {

/// Asks the routes below `/v1/kinds/KIND/`. Throws `failure`.
class kind_pages {
public:
  struct page {
    std::string lines; ///< All but the last one.
    json end;          ///< The last line.
  };

  /// `timeout_status` is 3 for requests that change something.
  explicit kind_pages(const cluster_options& options, int timeout_status = 1);

  /// The answer's last line must have the member `expected`.
  page fetch(const std::string& route, std::optional<std::string> body,
             const char* expected = "cursor");

private:
  message_caller caller_;
  std::string root_;
  int timeout_status_;
};

/// Writes JSON Lines to standard output, and flushes it. Throws `failure` if that fails.
void print_lines(std::string_view lines);

/// One line on standard error that replaces itself, if that is a terminal.
class progress_line {
public:
  progress_line() = default;
  ~progress_line() { show({}); }
  progress_line(const progress_line&) = delete;
  progress_line& operator=(const progress_line&) = delete;

  void show(const std::string& text);

private:
  std::string shown_;
};

} // namespace caucus_tool
