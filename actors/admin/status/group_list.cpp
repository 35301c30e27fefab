#include "actors/admin/status/group_list.hpp"

#include "actors/admin/health/node_checks.hpp"
#include "caucus/http.hpp"
#include "raft/core_status.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace caucus {

namespace {

using lack = unready_groups::lack;

group_list::group describe_gauge(const std::string& name, const group_gauge& x) {
  return {.name = name,
          .role = x.has_failed ? "quarantined" : std::string{to_string(x.role.load())},
          .leader = x.leader,
          .term = x.term,
          .committed = x.committed,
          .applied = x.applied,
          .last = x.last,
          .last_term = x.last_term,
          .executed = x.executed};
}

} // namespace

group_list group_list::of(const node_context& node, const question& asked) {
  const auto limit = std::clamp<size_t>(asked.limit, 1, limit_max);
  // One more than is told shows whether there are more.
  std::map<std::string, group> found;
  if (!asked.only_trouble)
    node.board.each_after(asked.after, [&](const std::string& name, const group_gauge& x) {
      found.emplace(name, describe_gauge(name, x));
      return found.size() <= limit;
    });
  for (const auto& [name, what] : node.unready.look_after(asked.after, limit + 1)) {
    auto& x = found[name];
    if (const auto gauge = x.name.empty() ? node.board.find(name) : nullptr)
      x = describe_gauge(name, *gauge);
    x.name = name;
    x.problem = describe(what);
    if (what == lack::membership)
      x.role = "outsider";
  }
  group_list told{.node = node.options.id, .open = node.board.size()};
  for (auto& [name, x] : found) {
    if (told.groups.size() == limit) {
      told.next = told.groups.back().name;
      break;
    }
    told.groups.push_back(std::move(x));
  }
  return told;
}

std::string group_list::to_json() const {
  using nlohmann::ordered_json;
  auto all = ordered_json::array();
  for (const auto& x : groups)
    all.push_back({{"group", x.name},
                   {"role", x.role},
                   {"leader", x.leader},
                   {"term", x.term},
                   {"committed", x.committed},
                   {"applied", x.applied},
                   {"last", x.last},
                   {"last_term", x.last_term},
                   {"executed", x.executed},
                   {"problem", x.problem}});
  // Names may have any bytes, JSON may not: `next` is encoded, or the next part would begin
  // elsewhere.
  const ordered_json told{
    {"node", node.value()},
    {"open", open},
    {"groups", std::move(all)},
    {"next", next ? ordered_json(http::to_percent(*next)) : ordered_json(nullptr)}};
  return told.dump(-1, ' ', false, ordered_json::error_handler_t::replace) + "\n";
}

} // namespace caucus
