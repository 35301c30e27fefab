#include "actors/cluster/rules/group_health.hpp"

namespace caucus::cluster {

namespace {

bool is_majority(size_t count, const group_record& group) {
  return 2 * count > group.voters().size();
}

node_set nodes_that_have_not_dropped(const node_list& all, const group_record& group) {
  node_set found;
  for (const auto& at : group.places)
    if (at.state != replica_state::dropped && at.state != replica_state::dropped_as_voter
        && !all.is_gone(at.node))
      found.insert(at.node);
  return found;
}

} // namespace

std::string list_nodes(const node_set& nodes) {
  std::string text;
  for (const auto id : nodes)
    text += (text.empty() ? "" : ", ") + node_name(id);
  return text;
}

node_set intact_voters(const node_list& all, const group_record& group) {
  node_set found;
  for (const auto& at : group.places)
    if (at.is_voter() && at.state == replica_state::intact && !all.is_gone(at.node))
      found.insert(at.node);
  return found;
}

bool is_whole(const node_list& all, const group_record& group) {
  const auto is_intact = [&](const place& at) {
    return at.state == replica_state::intact && !all.is_gone(at.node);
  };
  return !group.places.empty() && std::all_of(group.places.begin(), group.places.end(), is_intact);
}

bool is_lost(const node_list& all, const group_record& group) {
  if (!is_placed(group.generation) || group.state == group_state::deleting || is_whole(all, group))
    return false;
  return !is_majority(intact_voters(all, group).size(), group);
}

std::string describe_loss(const node_list& all, const std::string& name,
                          const group_record& group) {
  const auto left = intact_voters(all, group);
  if (left.empty())
    return "group '" + name + "' has lost all its replicas"
           + (group.places.empty() ? ", or the cluster's backup lacked it" : "");
  return "group '" + name + "' is lost: of its " + std::to_string(group.voters().size())
         + " replicas, only " + list_nodes(left) + " still " + (left.size() == 1 ? "has" : "have")
         + " its log";
}

bool is_deletion_done(const node_list& all, const group_record& group) {
  const auto as_voters =
    std::count_if(group.places.begin(), group.places.end(), [](const place& x) {
      return x.is_voter() && x.state == replica_state::dropped_as_voter;
    });
  return is_majority(static_cast<size_t>(as_voters), group)
         || nodes_that_have_not_dropped(all, group).empty();
}

std::string describe_deletion(const node_list& all, const std::string& name,
                              const group_record& group) {
  return "the deletion of group '" + name + "' is pending: it waits for "
         + list_nodes(nodes_that_have_not_dropped(all, group))
         + "; start those nodes, or remove them";
}

error refusal_after_recovery(const std::string& name) {
  return {errc::no_such_group,
          "group '" + name + "' was recovered, and may have lost commands: get a new handle"};
}

result<void> check_usable(const node_list& all, const std::string& name, const group_record* group,
                          uint64_t incarnation) {
  const auto refuse = [&](const char* why) {
    return error{errc::no_such_group, "group '" + name + "' " + why};
  };
  if (group == nullptr || group->state == group_state::deleting)
    return refuse("was deleted");
  if (group->incarnation() != incarnation)
    return incarnation < group->generation
             ? refuse("was deleted, and another group has its name now: get a new handle")
             : refusal_after_recovery(name);
  if (group->state != group_state::open)
    return refuse("is closed");
  if (group->places.empty() || is_lost(all, *group))
    return error{errc::no_such_group, describe_loss(all, name, *group) + " (see caucus why)"};
  return {};
}

result<void> check_replaceable(const node_list& all, const std::string& name,
                               const group_record* group) {
  if (group == nullptr || group->history.phase == group_phase::importing || is_lost(all, *group))
    return {};
  return error{errc::invalid_change,
               is_placed(group->generation)
                 ? "group '" + name + "' exists; to replace it, delete it first"
                 : "the nodes' programs open the group '" + name + "' themselves"};
}

result<void> check_fenced(const node_list& all, const group_record& group,
                          const node_set& connected) {
  node_set silent;
  for (const auto& at : group.places)
    if (!connected.contains(at.node) && !all.is_gone(at.node))
      silent.insert(at.node);
  if (silent.empty())
    return {};
  return error{errc::invalid_change,
               "a replica may still be on " + list_nodes(silent)
                 + ": start each of these nodes, or remove it for good (caucus remove "
                 + std::to_string(*silent.begin()) + " --no-wait)"};
}

} // namespace caucus::cluster
