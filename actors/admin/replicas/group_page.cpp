#include "actors/admin/replicas/group_page.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace caucus {

namespace {

using nlohmann::json;

json describe(const member_info& member) {
  return {{"node", member.node},
          {"address", member.address},
          {"role", member.role},
          {"match", member.match},
          {"is_active", member.is_active}};
}

json describe(const snapshot_transfer& transfer) {
  return {{"peer", transfer.peer},
          {"is_incoming", transfer.is_incoming},
          {"index", transfer.index},
          {"bytes", transfer.bytes},
          {"file_bytes", transfer.file_bytes}};
}

template <class T>
json describe_all(const std::vector<T>& elements) {
  auto list = json::array();
  for (const auto& element : elements)
    list.push_back(describe(element));
  return list;
}

/// A state machine should describe itself as a JSON object. Text that isn't JSON is passed on as a
/// string.
json read_machine(const std::string& text) {
  auto parsed = json::parse(text, nullptr, false);
  return parsed.is_discarded() ? json(text) : parsed;
}

/// Leaves `into` unchanged if the field is missing or has another type, because the node may run
/// another release.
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
  member_info member;
  read_field(from, "node", member.node);
  read_field(from, "address", member.address);
  read_field(from, "role", member.role);
  read_field(from, "match", member.match);
  read_field(from, "is_active", member.is_active);
  return member;
}

} // namespace

membership::configuration group_page::configuration() const {
  membership::configuration config;
  config.outgoing = old_voters;
  for (const auto& member : members.members) {
    const node_id id{member.node};
    if (member.role == "voter")
      config.voters.insert(id);
    else if (member.role != "leaving")
      config.learners.insert(id);
  }
  return config;
}

void group_page::copy_progress_from(const group_page& leader_page) {
  for (auto& member : members.members) {
    const auto& known = leader_page.members.members;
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
  const json body{{"group", status.group},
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
                  {"has_state", has_state},
                  {"reaches_leader", reaches_leader},
                  {"members", describe_all(members.members)},
                  {"machine", read_machine(status.machine)},
                  {"transfers", describe_all(status.transfers)}};
  return body.dump(-1, ' ', false, json::error_handler_t::replace) + "\n";
}

result<group_page> group_page::read(std::string_view text) {
  const auto from = json::parse(text, nullptr, false);
  if (!from.is_object() || !from.contains("members") || !from["members"].is_array())
    return error{errc::malformed, "the node's answer isn't the page of a group"};
  group_page page;
  read_field(from, "group", page.status.group);
  read_field(from, "node", page.members.node);
  read_field(from, "role", page.status.role);
  read_field(from, "leader", page.status.leader);
  read_field(from, "term", page.status.term);
  read_field(from, "configuration", page.members.configuration);
  read_field(from, "is_joint", page.members.is_joint);
  read_field(from, "is_member", page.members.is_member);
  read_field(from, "fault", page.status.fault);
  read_field(from, "reason", page.members.fault);
  read_field(from, "is_busy", page.is_busy);
  read_field(from, "has_room", page.has_room);
  read_field(from, "has_vote", page.has_vote);
  read_field(from, "has_state", page.has_state);
  read_field(from, "reaches_leader", page.reaches_leader);
  page.status.node = page.members.node;
  page.members.term = page.status.term;
  page.members.leader = page.status.leader;
  page.members.is_leader = page.status.role == "leader";
  for (const auto& member : from["members"])
    page.members.members.push_back(read_member(member));
  if (const auto old = from.find("old_voters"); old != from.end() && old->is_array())
    for (const auto& id : *old)
      if (id.is_number_unsigned())
        page.old_voters.insert(node_id{id.get<uint64_t>()});
  return page;
}

} // namespace caucus
