#include "actors/admin/status/group_list.hpp"

#include "actors/admin/health/health_report.hpp"
#include "actors/admin/health/node_checks.hpp"
#include "actors/admin/http/json_body.hpp"
#include "caucus/http.hpp"
#include "raft/core_status.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace caucus {

namespace {

using lack = unready_groups::lack;

group_list::group describe_gauge(const std::string& name, const group_gauge& gauge) {
  return {.name = name,
          .role = gauge.has_failed ? "quarantined" : std::string{to_string(gauge.role.load())},
          .generation = revision_of(gauge.generation),
          .leader = gauge.leader,
          .term = gauge.term,
          .committed = gauge.committed,
          .applied = gauge.applied,
          .last = gauge.last,
          .last_term = gauge.last_term,
          .executed = gauge.executed,
          .lacks_state = gauge.lacks_state};
}

} // namespace

group_list group_list::of(const node_view& node, const filter& selection) {
  const auto limit = std::clamp<size_t>(selection.limit, 1, limit_max);
  // Fetches one more than the limit, to find out whether there is a next page.
  std::map<std::string, group> found;
  if (!selection.only_trouble)
    node.reports.board.each_after(selection.after,
                                  [&](const std::string& name, const group_gauge& gauge) {
                                    found.emplace(name, describe_gauge(name, gauge));
                                    return found.size() <= limit;
                                  });
  const auto row_of = [&](const std::string& name) -> group& {
    auto& row = found[name];
    if (const auto gauge = row.name.empty() ? node.reports.board.find(name) : nullptr)
      row = describe_gauge(name, *gauge);
    row.name = name;
    return row;
  };
  if (selection.only_trouble && node.health)
    for (const auto health :
         {health_state::degraded, health_state::unavailable, health_state::lost})
      for (const auto& [name, verdict] : node.health->list(health, selection.after, limit + 1))
        row_of(name).problem = to_phrase(verdict);
  for (const auto& [name, missing] : node.reports.unready.look_after(selection.after, limit + 1)) {
    auto& row = row_of(name);
    row.problem = describe(missing);
    if (missing == lack::membership)
      row.role = "outsider";
  }
  group_list list{.node = node.options.id, .open = node.reports.board.size()};
  for (auto& [name, row] : found) {
    if (list.groups.size() == limit) {
      list.next = list.groups.back().name;
      break;
    }
    row.verdict = find_verdict(node, name);
    // For a lost group, the verdict is more useful than the local problem.
    if (row.verdict && row.verdict->health == health_state::lost)
      row.problem = to_phrase(*row.verdict);
    list.groups.push_back(std::move(row));
  }
  return list;
}

std::string group_list::to_json() const {
  using nlohmann::ordered_json;
  auto rows = ordered_json::array();
  for (const auto& row : groups) {
    rows.push_back({{"group", row.name},
                    {"role", row.role},
                    {"generation", row.generation},
                    {"leader", row.leader},
                    {"term", row.term},
                    {"committed", row.committed},
                    {"applied", row.applied},
                    {"last", row.last},
                    {"last_term", row.last_term},
                    {"executed", row.executed},
                    {"lacks_state", row.lacks_state},
                    {"problem", row.problem}});
    add_verdict(rows.back(), row.verdict);
  }
  // `next` is percent-encoded, because a name may contain bytes that JSON can't carry, and the next
  // page must start at exactly that name.
  const ordered_json body{
    {"node", node.value()},
    {"open", open},
    {"groups", std::move(rows)},
    {"next", next ? ordered_json(http::to_percent(*next)) : ordered_json(nullptr)}};
  return to_json_body(body);
}

} // namespace caucus
