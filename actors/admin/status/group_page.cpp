#include "actors/admin/status/group_page.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace caucus {

namespace {

using nlohmann::json;

json describe(const member_info& x) {
  return {{"node", x.node},
          {"address", x.address},
          {"role", x.role},
          {"match", x.match},
          {"is_active", x.is_active}};
}

json describe(const snapshot_transfer& x) {
  return {{"peer", x.peer},
          {"is_incoming", x.is_incoming},
          {"index", x.index},
          {"bytes", x.bytes},
          {"file_bytes", x.file_bytes}};
}

template <class T>
json describe_all(const std::vector<T>& all) {
  auto list = json::array();
  for (const auto& x : all)
    list.push_back(describe(x));
  return list;
}

/// What the machine says is one JSON object, if its programmer has kept the rule.
json read_machine(const std::string& text) {
  auto told = json::parse(text, nullptr, false);
  return told.is_discarded() ? json(text) : told;
}

/// Fields that are missing or of another kind stay as they are: an older or newer node tells
/// others.
template <class T>
void read_field(const json& from, const char* name, T& into) {
  const auto found = from.find(name);
  if (found == from.end())
    return;
  if constexpr (std::is_same_v<T, bool>) {
    if (found->is_boolean())
      into = found->get<bool>();
  } else if constexpr (std::is_same_v<T, std::string>) {
    if (found->is_string())
      into = found->get<std::string>();
  } else if (found->is_number_unsigned()) {
    into = found->get<T>();
  }
}

member_info read_member(const json& from) {
  member_info x;
  read_field(from, "node", x.node);
  read_field(from, "address", x.address);
  read_field(from, "role", x.role);
  read_field(from, "match", x.match);
  read_field(from, "is_active", x.is_active);
  return x;
}

} // namespace

membership::configuration group_page::configuration() const {
  membership::configuration x;
  x.outgoing = old_voters;
  for (const auto& member : members.members) {
    const node_id id{member.node};
    if (member.role == "voter")
      x.voters.insert(id);
    else if (member.role != "leaving")
      x.learners.insert(id);
  }
  return x;
}

void group_page::take_progress(const group_page& of_leader) {
  for (auto& member : members.members) {
    const auto& known = of_leader.members.members;
    const auto same = std::find_if(known.begin(), known.end(),
                                   [&](const member_info& x) { return x.node == member.node; });
    if (same == known.end())
      continue;
    member.match = same->match;
    member.is_active = same->is_active;
  }
}

std::string group_page::to_json() const {
  auto old = json::array();
  for (const auto id : old_voters)
    old.push_back(id.value());
  const json told{{"group", status.group},
                  {"node", members.node},
                  {"role", status.role},
                  {"leader", status.leader},
                  {"term", status.term},
                  {"committed", status.commit},
                  {"applied", status.applied},
                  {"persisted", status.persisted},
                  {"last", status.last},
                  {"snapshot", status.snapshot},
                  {"configuration", members.configuration},
                  {"is_joint", members.is_joint},
                  {"is_member", members.is_member},
                  {"old_voters", old},
                  {"fault", status.fault},
                  {"reason", members.fault},
                  {"is_busy", is_busy},
                  {"has_room", has_room},
                  {"has_vote", has_vote},
                  {"reaches_leader", reaches_leader},
                  {"members", describe_all(members.members)},
                  {"machine", read_machine(status.machine)},
                  {"transfers", describe_all(status.transfers)}};
  return told.dump(-1, ' ', false, json::error_handler_t::replace) + "\n";
}

result<group_page> group_page::read(std::string_view text) {
  const auto from = json::parse(text, nullptr, false);
  if (!from.is_object() || !from.contains("members") || !from["members"].is_array())
    return error{errc::malformed, "the node's answer isn't the page of a group"};
  group_page x;
  read_field(from, "group", x.status.group);
  read_field(from, "node", x.members.node);
  read_field(from, "role", x.status.role);
  read_field(from, "leader", x.status.leader);
  read_field(from, "term", x.status.term);
  read_field(from, "configuration", x.members.configuration);
  read_field(from, "is_joint", x.members.is_joint);
  read_field(from, "is_member", x.members.is_member);
  read_field(from, "fault", x.status.fault);
  read_field(from, "reason", x.members.fault);
  read_field(from, "is_busy", x.is_busy);
  read_field(from, "has_room", x.has_room);
  read_field(from, "has_vote", x.has_vote);
  read_field(from, "reaches_leader", x.reaches_leader);
  x.status.node = x.members.node;
  x.members.term = x.status.term;
  x.members.leader = x.status.leader;
  x.members.is_leader = x.status.role == "leader";
  for (const auto& member : from["members"])
    x.members.members.push_back(read_member(member));
  if (const auto old = from.find("old_voters"); old != from.end() && old->is_array())
    for (const auto& id : *old)
      if (id.is_number_unsigned())
        x.old_voters.insert(node_id{id.get<uint64_t>()});
  return x;
}

} // namespace caucus
