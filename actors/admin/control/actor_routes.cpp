// The routes of `control_api` that pause, resume or erase an actor, or discard a replica's state.

#include "actors/admin/control/control_api.hpp"
#include "actors/admin/http/json_responses.hpp"
#include "actors/admin/http/route_support.hpp"
#include "actors/modules/common/agenda.hpp"
#include "actors/modules/control/commands.hpp"
#include "transport/http/percent.hpp"

#include <caf/send.hpp>
#include <nlohmann/json.hpp>

namespace caucus {

namespace {

constexpr auto actor_verbs =
  std::to_array<std::pair<std::string_view, actor_action>>({{"pause-actor", actor_action::pause},
                                                            {"resume-actor", actor_action::resume},
                                                            {"erase-actor", actor_action::erase}});

} // namespace

bool control_api::serve_actor_control(const http::exchange_ptr& exchange) const {
  const auto matched = match_verb(exchange->asked().path, "/v1/groups/", actor_verbs);
  if (!matched)
    return false;
  if (reject_if_invalid(exchange, "POST"))
    return true;
  const auto name = http::from_percent(matched->first).value_or("");
  const auto group = setup_.find_group(name);
  const auto actor = field_of_body(*exchange, "name");
  if (!actor.is_string()) {
    exchange->answer(error_response(
      400, {errc::invalid_argument, R"(the body is a JSON object with the actor's "name")"}));
  } else if (!group) {
    exchange->answer(no_replica_response(group.reason()));
  } else if (name == directory_name || !setup_.is_replicated_actor(name)) {
    exchange->answer(error_response(400, {errc::invalid_argument, "this group has no actors"}));
  } else {
    const auto entry =
      encode_own(commands::control_actor, actor_control{matched->second, actor.get<std::string>()});
    caf::anon_send(setup_.actor, control_call{exchange, *group, command{.payload = entry},
                                              [](auto) { return json_response("{}\n"); }});
  }
  return true;
}

bool control_api::serve_discard(const http::exchange_ptr& exchange) const {
  const auto matched = match_group_verb(exchange->asked().path, "discard-state");
  if (!matched)
    return false;
  if (reject_if_invalid(exchange, "POST"))
    return true;
  const auto& name = *matched;
  const auto gauge = setup_.node.reports.board.find(name);
  const auto leader = field_of_body(*exchange, "leader");
  if (!leader.is_number_unsigned()) {
    exchange->answer(error_response(
      400, {errc::invalid_argument, R"(the body is a JSON object with the id of the "leader")"}));
  } else if (!gauge) {
    exchange->answer(
      error_response(404, {errc::no_such_group, "the group isn't open on this node"}));
  } else if (leader != gauge->leader.load() || leader == setup_.node.options.id.value()) {
    exchange->answer(
      error_response(503, {errc::no_leader, "this replica doesn't follow that node"}));
  } else {
    const auto trace =
      setup_.node.reports.traces->find(hash_group(name, gauge->generation).value());
    const bool is_disputed = trace && trace->is_disputed;
    if (is_disputed)
      trace->is_overruled = true;
    exchange->answer(json_response(nlohmann::json{{"is_discarding", is_disputed}}.dump() + "\n"));
  }
  return true;
}

} // namespace caucus
