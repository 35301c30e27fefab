#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/data/kind_pages.hpp"

#include <iostream>

namespace caucus_tool {

int run_changes(const cluster_options& options) {
  constexpr uint64_t wait_ms_max = 5000;
  kind_pages pages{options};
  uint64_t wait_ms = 0; // The first cursor comes at once.
  for (auto cursor = options.cursor;;) {
    const auto page =
      pages.fetch("changes?wait_ms=" + std::to_string(wait_ms),
                  json(cursor).dump(-1, ' ', false, json::error_handler_t::replace));
    const auto next = string_field(page.end, "cursor");
    if (std::exchange(cursor, next) != next || wait_ms == 0)
      print_lines(page.lines + page.end.dump() + '\n');
    const bool has_more = bool_field(page.end, "has_more");
    if (options.no_wait && !has_more)
      return 0;
    wait_ms = has_more ? 0 : std::clamp<uint64_t>(options.timeout_ms / 10, 1, wait_ms_max);
  }
}

int run_configure_feed(const cluster_options& options) {
  const auto route =
    "feed?state=" + options.feed + "&keep_seconds=" + std::to_string(options.feed_seconds)
    + "&keep_changes=" + std::to_string(options.feed_changes)
    + (options.feed_bytes != 0 ? "&keep_bytes=" + std::to_string(options.feed_bytes) : "");
  const auto now = kind_pages{options, 3}.fetch(route, "{}", "is_on").end;
  if (options.as_json)
    std::cout << now << '\n';
  else if (bool_field(now, "is_on"))
    std::cout << "The feed is on. Each shard keeps up to " << now.at("keep_changes") << " changes"
              << (now.contains("keep_bytes") ? " and " + now.at("keep_bytes").dump() + " bytes"
                                             : "")
              << ", for " << now.at("keep_seconds") << " seconds.\n";
  else
    std::cout << "The feed is off, and its cursors have expired.\n";
  return 0;
}

} // namespace caucus_tool
