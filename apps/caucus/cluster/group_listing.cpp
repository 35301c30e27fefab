#include "apps/caucus/cluster/group_listing.hpp"

#include "actors/shards/shard_names.hpp"
#include "apps/caucus/cluster/cluster_health.hpp"
#include "apps/caucus/cluster/cluster_info.hpp"
#include "apps/caucus/cluster/cluster_options.hpp"
#include "base/printable.hpp"
#include "transport/http/percent.hpp"

#include <algorithm>

namespace caucus_tool {

using caucus::errc;
using caucus::error;
using caucus::result;

namespace {

constexpr size_t groups_per_page = 1000;

/// Returns the cursor for the next page, which is the name of this page's last group. Nodes
/// percent-encode it, because names may contain any bytes.
std::string next_cursor(const json& fields) {
  const auto encoded = string_field(fields, "next");
  return caucus::http::from_percent(encoded).value_or(encoded);
}

result<node_response> fetch_all_pages(cluster_client& client, const std::string& path,
                                      size_t groups_max,
                                      const std::optional<caucus::endpoint>& from) {
  auto merged = from ? client.get_from(*from, path) : client.get(path);
  if (!merged)
    return merged;
  auto& fields = merged->fields;
  if (!fields["groups"].is_array())
    fields["groups"] = json::array();
  for (auto next = next_cursor(fields); !next.empty() && fields["groups"].size() < groups_max;) {
    auto page = client.get_from(merged->from, path + "&after=" + caucus::http::to_percent(next));
    if (!page)
      return page;
    const auto& more = array_field(page->fields, "groups");
    fields["groups"].insert(fields["groups"].end(), more.begin(), more.end());
    fields["next"] = page->fields["next"];
    const auto previous = std::exchange(next, next_cursor(fields));
    if (!next.empty() && (more.empty() || next <= previous))
      return error{errc::malformed, to_string(merged->from) + ": its list of groups has no end"};
  }
  return merged;
}

} // namespace

result<node_response> list_node_groups(cluster_client& client, bool only_unhealthy,
                                       size_t groups_max,
                                       const std::optional<caucus::endpoint>& from) {
  const auto path = "/v1/groups?limit=" + std::to_string(std::min(groups_per_page, groups_max))
                    + (only_unhealthy ? "&only=trouble" : "");
  return fetch_all_pages(client, path, groups_max, from);
}

json fetch_catalog_pages(cluster_client& client, const node_response& cluster) {
  const auto path = "/v1/cluster/groups?limit=" + std::to_string(groups_per_page);
  return value_or_throw(fetch_all_pages(client, path, SIZE_MAX, cluster.from)).fields;
}

json list_catalog_groups(cluster_client& client, const node_response& cluster) {
  return array_field(fetch_catalog_pages(client, cluster), "groups");
}

json list_current_groups(cluster_client& client) {
  return list_catalog_groups(client, require_current_cluster_info(client));
}

std::vector<std::string> find_groups_of_kind(const json& catalog_groups, const std::string& kind) {
  std::vector<std::string> names;
  for (const auto& group : catalog_groups)
    if (auto name = string_field(group, "group");
        bool_field(group, "is_placed") && name.starts_with(kind + "/"))
      names.push_back(std::move(name));
  return names;
}

failure no_such_kind(const std::string& kind) {
  return failure{1, "the cluster has no groups of the kind '" + caucus::printable(kind)
                      + "' (see caucus groups --all)"};
}

std::set<std::string> find_missing_shards(const json& catalog_groups) {
  std::set<std::string> present;
  for (const auto& group : catalog_groups)
    if (string_field(group, "state") != "deleting")
      present.insert(string_field(group, "group"));
  return caucus::find_missing_shards(present);
}

std::string format_group_names(const std::set<std::string>& groups) {
  constexpr size_t named_max = 10;
  auto text = format_group_count(std::ssize(groups));
  size_t named = 0;
  for (const auto& name : groups) {
    if (named == named_max)
      return text + " and others";
    text += (named++ == 0 ? ": '" : ", '") + caucus::printable(name) + "'";
  }
  return text;
}

} // namespace caucus_tool
