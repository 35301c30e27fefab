#include "actors/admin/status/group_pages.hpp"

#include "actors/admin/health/catalog_health.hpp"
#include "actors/admin/health/health_report.hpp"
#include "actors/admin/http/json_body.hpp"
#include "actors/admin/http/page_errors.hpp"
#include "actors/cluster/health/sentences.hpp"
#include "actors/cluster/service.hpp"

#include <nlohmann/json.hpp>

namespace caucus {

namespace {

using std::chrono::milliseconds;

/// A healthy replica and its state machine respond within milliseconds.
constexpr milliseconds local_timeout{1000};
/// A peer may itself wait `local_timeout` for its replica.
constexpr milliseconds peer_timeout = local_timeout + milliseconds{500};

http::response to_response(const std::string& group, const availability& verdict) {
  nlohmann::ordered_json body{{"group", group},
                              {"is_available", verdict.is_available},
                              {"why", verdict.explanation},
                              {"next_step", verdict.next_step}};
  add_verdict(body, verdict.verdict);
  return {.body = to_json_body(body)};
}

availability unavailable_for(const std::string& reason, std::string_view code) {
  return {.explanation = as_sentence(to_short_line(reason)),
          .verdict = {health_state::unavailable, health_finding::no_members, {code}}};
}

/// A placed group stores the address that each member had when it joined. This replaces them with
/// the current ones from the catalog.
void update_addresses(const node_view& node, group_members& members) {
  const auto known = node.reports.catalog_members();
  if (!known)
    return;
  for (auto& member : members.members)
    if (const auto current = known->addresses.find(node_id{member.node});
        current != known->addresses.end())
      member.address = to_string(current->second);
}

} // namespace

void group_pages::show(const admin_request& request) {
  read_local(request.name, [this, request](result<group_page> local) {
    if (!local)
      return request.answer(caucus::to_response(local.reason()));
    const node_id leader{local->status.leader};
    if (request.is_local || local->members.is_leader || !local->reaches_leader)
      return request.answer({.body = local->to_json()});
    peers_.get(leader, "/v1/groups/" + http::to_percent(request.name), peer_timeout,
               [request, local = *std::move(local)](const result<std::string>& response) mutable {
                 if (response)
                   local.copy_progress_from(*response);
                 request.answer({.body = local.to_json()});
               });
  });
}

void group_pages::explain(const admin_request& request, cluster::service& service) {
  if (node_.peers.hung_up_ns != 0 && !node_.peers.known.all().empty())
    return request.answer(caucus::to_response(
      error{errc::stopping, format_nodes({node_.options.id})
                              + " has failed, and can't tell how the group is on the other nodes: "
                                "ask one of them, and see this node's log"}));
  read_local(request.name, [this, request, &service](result<group_page> local) {
    service.submit(
      cluster::facts_request{request.name},
      [this, request, local = std::move(local)](const result<std::optional<group_facts>>& facts) {
        const auto told = facts ? explain_by_facts(request.name, local, *facts) : facts.reason();
        request.answer(told ? to_response(request.name, *told)
                            : caucus::to_response(told.reason()));
      });
  });
}

result<availability> group_pages::explain_by_facts(const std::string& name,
                                                   const result<group_page>& local,
                                                   std::optional<group_facts> facts) const {
  const bool has_members = facts && !facts->members.voters.empty();
  if (name == directory_name && !has_members) {
    const auto problem = catalog_problem(node_);
    return problem.empty() ? availability{true, "A single node needs no catalog yet."}
                           : unavailable_for(problem, "no_members");
  }
  if (!facts || (!has_members && facts->standing == group_standing::running)) {
    if (local)
      return assess_availability({.local_node = node_.options.id});
    if (local.reason().code == errc::no_such_group)
      return local.reason();
    return unavailable_for(local.reason().what, "replica_stopped"); // It includes the next step.
  }
  if (local && local->status.leader == 0 && !local->is_stopped() && !local->is_busy)
    facts->leaderless_reason = local->status.fault;
  return assess_availability(*facts);
}

void group_pages::read_local(const std::string& name, callback done) {
  const auto group = find_(name);
  if (!group)
    return done(group.reason());
  replicas_.query(*group, local_timeout,
                  [this, name, done = std::move(done)](const replica_answer& answer) {
                    done(make_page(name, answer));
                  });
}

result<group_page> group_pages::make_page(const std::string& name,
                                          const replica_answer& answer) const {
  const auto self = node_.options.id;
  if (!answer.members)
    return error{errc::timeout, "the replica of group '" + name + "' on " + format_nodes({self})
                                  + " doesn't answer; if it stays so, restart the node"};
  group_page page{.status = {}, .members = *answer.members};
  if (!node_.routing.routes.find(hash_group(name, 1))) // A program's own group has generation 1.
    update_addresses(node_, page.members);
  const auto gauge = node_.reports.board.find(name);
  if (answer.status) {
    page.status = *answer.status;
  } else { // The state machine didn't respond, so only Raft's part of the status is known.
    page.is_busy = true;
    page.status = {.group = name,
                   .node = self.value(),
                   .role = answer.members->is_leader ? "leader" : "follower",
                   .term = answer.members->term,
                   .leader = answer.members->leader,
                   .commit = gauge ? gauge->committed.load() : 0,
                   .last = gauge ? gauge->last.load() : 0,
                   .fault = "the state machine doesn't answer: a command takes long"};
  }
  if (const auto members = gauge ? gauge->members() : nullptr)
    page.old_voters = members->outgoing;
  const node_id leader{page.status.leader};
  page.has_room = node_.room.takes_entries();
  page.has_vote = !node_.peers.past->is_blank();
  page.has_state = !gauge || !gauge->lacks_state;
  page.reaches_leader =
    leader != node_id{} && (leader == self || node_.peers.registry->is_connected(leader));
  return page;
}

} // namespace caucus
