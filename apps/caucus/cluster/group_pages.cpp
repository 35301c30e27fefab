#include "apps/caucus/cluster/group_pages.hpp"

#include "transport/http/percent.hpp"

#include <algorithm>

namespace caucus_tool {

using caucus::errc;
using caucus::error;
using caucus::result;

namespace {

constexpr size_t page_groups = 1000;

/// The last name of a part, which is encoded because names may have any bytes.
std::string next_of(const json& fields) {
  const auto told = text_of(fields, "next");
  return caucus::http::from_percent(told).value_or(told);
}

result<node_answer> all_parts(cluster_client& nodes, const std::string& path, size_t groups_max,
                              const std::optional<caucus::endpoint>& from) {
  auto all = from ? nodes.get_from(*from, path) : nodes.get(path);
  if (!all)
    return all;
  auto& fields = all->fields;
  if (!fields["groups"].is_array())
    fields["groups"] = json::array();
  for (auto next = next_of(fields); !next.empty() && fields["groups"].size() < groups_max;) {
    auto page = nodes.get_from(all->from, path + "&after=" + caucus::http::to_percent(next));
    if (!page)
      return page;
    const auto& more = list_of(page->fields, "groups");
    fields["groups"].insert(fields["groups"].end(), more.begin(), more.end());
    fields["next"] = page->fields["next"];
    const auto last = std::exchange(next, next_of(fields));
    if (!next.empty() && (more.empty() || next <= last))
      return error{errc::malformed, to_string(all->from) + ": its list of groups has no end"};
  }
  return all;
}

} // namespace

result<node_answer> all_groups(cluster_client& nodes, bool only_trouble, size_t groups_max,
                               const std::optional<caucus::endpoint>& from) {
  const auto path = "/v1/groups?limit=" + std::to_string(std::min(page_groups, groups_max))
                    + (only_trouble ? "&only=trouble" : "");
  return all_parts(nodes, path, groups_max, from);
}

result<node_answer> groups_of_cluster(cluster_client& nodes,
                                      const std::optional<caucus::endpoint>& from) {
  return all_parts(nodes, "/v1/cluster/groups?limit=" + std::to_string(page_groups), SIZE_MAX,
                   from);
}

} // namespace caucus_tool
