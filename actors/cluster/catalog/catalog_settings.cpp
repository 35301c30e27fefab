// How the catalog changes the replicas and settings of groups and kinds.

#include "actors/cluster/catalog/catalog.hpp"

namespace caucus::cluster {

namespace {

void change_settings(std::map<std::string, uint64_t>& settings, const group_command& x) {
  for (const auto& name : x.unset)
    settings.erase(name);
  for (const auto& [name, value] : x.settings)
    settings.insert_or_assign(name, value);
}

} // namespace

verdict catalog::configure(const group_command& x, group_record group) {
  if (x.replaces_nodes) {
    for (const auto id : x.nodes)
      if (!all_.stays(id) || !all_.find(id)->kinds.contains(kind_of(x.name)))
        return {errc::invalid_change, node_name(id) + " isn't an active node that offers the kind '"
                                        + kind_of(x.name) + "' (see caucus nodes)"};
    group.chosen = x.nodes;
  }
  std::erase_if(group.chosen, [this](uint64_t id) { return all_.find(id) == nullptr; });
  if (x.replicas != 0 && x.replicas < group.chosen.size())
    return {errc::invalid_change, "group '" + x.name + "' has "
                                    + std::to_string(group.chosen.size())
                                    + " chosen nodes: choose fewer, too"};
  group.replicas =
    x.replicas != 0 ? x.replicas : std::max<uint64_t>(group.replicas, group.chosen.size());
  change_settings(group.settings, x);
  return put(x.name, std::move(group));
}

verdict catalog::configure_kind(const group_command& x) {
  const auto before = groups_;
  const auto prefix = x.name + "/";
  const auto first = before.lower_bound(prefix);
  const auto is_of_kind = [&](const auto& at) {
    return at != before.end() && at->first.starts_with(prefix);
  };
  const auto offers = [&](const auto& node) { return node.second.kinds.contains(x.name); };
  if (!is_of_kind(first) && std::ranges::none_of(all_.nodes, offers))
    return {errc::no_such_group,
            find(x.name) != nullptr
              ? "the nodes' programs open the group '" + x.name + "' themselves"
              : "the cluster has no kind '" + x.name + "'"};
  auto& defaults = all_.kind_defaults[x.name];
  defaults.replicas = x.replicas != 0 ? x.replicas : defaults.replicas;
  change_settings(defaults.settings, x);
  ++revision_;
  for (auto at = first; is_of_kind(at); ++at) {
    if (!is_placed(at->second.generation) || at->second.state == group_state::deleting)
      continue;
    auto group = at->second;
    if (x.replicas != 0)
      group.replicas = std::max<uint64_t>(x.replicas, group.chosen.size());
    change_settings(group.settings, x);
    if (group.replicas != at->second.replicas || group.settings != at->second.settings)
      put(at->first, std::move(group));
  }
  return done();
}

} // namespace caucus::cluster
