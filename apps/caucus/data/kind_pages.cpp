#include "apps/caucus/data/kind_pages.hpp"

#include "base/printable.hpp"
#include "transport/http/percent.hpp"

#include <iostream>
#include <unistd.h>

namespace caucus_tool {

kind_pages::kind_pages(const cluster_options& options, int timeout_status)
  : caller_{options.make_client(), std::chrono::milliseconds{options.timeout_ms}},
    root_{"/v1/kinds/" + caucus::http::to_percent(options.group) + "/"},
    timeout_status_{timeout_status} {}

kind_pages::page kind_pages::fetch(const std::string& route, std::optional<std::string> body,
                                   const char* expected) {
  auto text = caller_.fetch({root_ + route, std::move(body)}, timeout_status_);
  const auto last = text.rfind('\n', text.size() - 2) + 1;
  auto end = json::parse(text.substr(last), nullptr, false);
  if (!end.contains(expected))
    throw failure{1, "the answer isn't a Caucus node's; is this the right port?"};
  text.resize(last);
  return {std::move(text), std::move(end)};
}

void print_lines(std::string_view lines) {
  if (::isatty(STDOUT_FILENO) == 1)
    std::cout << caucus::printable_json(lines);
  else
    std::cout << lines;
  if (!std::cout.flush())
    throw failure{1, "standard output can't be written"};
}

void progress_line::show(const std::string& text) {
  if (std::exchange(shown_, text) != text && ::isatty(STDERR_FILENO) == 1)
    std::cerr << "\r\033[K" << text;
}

} // namespace caucus_tool
