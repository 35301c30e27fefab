#include "actors/admin/replicas/group_page.hpp"

#include "actors/admin/http/json_body.hpp"

#include <nlohmann/json.hpp>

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

} // namespace

void group_page::copy_progress_from(std::string_view leader_page) {
  const auto page = json::parse(leader_page, nullptr, false);
  if (!page.contains("members"))
    return;
  for (const auto& known : page["members"]) {
    if (!known.is_object())
      continue;
    const auto match = known.value("match", json{});
    for (auto& member : members.members)
      if (known.value("node", json{}) == member.node && match.is_number_unsigned()) {
        member.match = match.get<uint64_t>();
        member.is_active = known.value("is_active", json{}) == true;
      }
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
  return to_json_body(body);
}

} // namespace caucus
