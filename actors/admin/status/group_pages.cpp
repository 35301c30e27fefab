#include "actors/admin/status/group_pages.hpp"

#include "actors/admin/health/catalog_health.hpp"
#include "actors/admin/health/health_report.hpp"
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

std::string path_of(const std::string& group) { return "/v1/groups/" + http::to_percent(group); }

http::response to_response(const std::string& group, const availability& verdict) {
  nlohmann::ordered_json body{{"group", group},
                              {"is_available", verdict.is_available},
                              {"why", verdict.explanation},
                              {"next_step", verdict.next_step}};
  add_verdict(body, verdict.verdict);
  return {.body = body.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n"};
}

availability unavailable_for(const std::string& reason, std::string_view code) {
  return {.explanation = as_sentence(to_short_line(reason)),
          .verdict = {health_state::unavailable, health_finding::no_members, {code}}};
}

/// Whether the catalog's record and the connections say it all.
bool is_settled_by_record(const group_facts& facts) {
  const auto finding = judge_health(facts).finding;
  return facts.origin == group_origin::catalog
         || (facts.origin == group_origin::placed
             && (facts.standing != group_standing::running || finding == health_finding::no_majority
                 || finding == health_finding::majority_lost));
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

/// The state of one request for `/v1/groups/NAME/why`.
struct group_pages::pending_request {
  admin_request http_request;
  std::mutex mutex; ///< Guards what follows while peers are queried.
  group_reports reports;
  size_t outstanding = 0;

  void answer() const {
    const auto& local = reports.pages.at(reports.local_node);
    const auto& group = http_request.name;
    if (reports.most_current() != nullptr || local)
      http_request.answer(to_response(group, assess_availability(reports.facts())));
    else if (local.reason().code == errc::no_such_group)
      http_request.answer(caucus::to_response(local.reason()));
    else // The error's text includes the next step.
      http_request.answer(
        to_response(group, unavailable_for(local.reason().what, "replica_stopped")));
  }
};

void group_pages::show(const admin_request& request) {
  read_local(request.name, [this, request](result<group_page> local) {
    if (!local)
      return request.answer(caucus::to_response(local.reason()));
    const node_id leader{local->status.leader};
    if (request.is_local || local->members.is_leader || !local->reaches_leader)
      return request.answer({.body = local->to_json()});
    peers_.get(leader, path_of(request.name), peer_timeout,
               [request, local = *std::move(local)](const result<std::string>& response) mutable {
                 if (const auto page = response ? group_page::read(*response) : response.reason())
                   local.copy_progress_from(*page);
                 request.answer({.body = local.to_json()});
               });
  });
}

void group_pages::explain(const admin_request& request, cluster::service* service) {
  const auto pending = std::make_shared<pending_request>();
  pending->http_request = request;
  pending->reports = initial_reports();
  const auto record = node_.catalog ? node_.catalog->find(request.name) : nullptr;
  pending->reports.is_placed =
    record ? is_placed(record->generation) : parse_shard_name(request.name).has_value();
  read_local(request.name, [this, pending, service](result<group_page> local) {
    pending->reports.pages.emplace(pending->reports.local_node, std::move(local));
    if (service == nullptr || pending->http_request.is_local)
      return query_peers(pending);
    service->submit(cluster::facts_request{pending->http_request.name},
                    [this, pending](result<std::optional<group_facts>> facts) {
                      if (facts)
                        explain_by_facts(pending, *std::move(facts));
                      else
                        pending->http_request.answer(caucus::to_response(facts.reason()));
                    });
  });
}

void group_pages::explain_by_facts(const std::shared_ptr<pending_request>& pending,
                                   std::optional<group_facts> facts) {
  const auto& request = pending->http_request;
  const auto& local = pending->reports.pages.at(node_.options.id);
  const bool has_members = facts && !facts->members.voters.empty();
  if (request.name == directory_name && !has_members) {
    const auto problem = catalog_problem(node_);
    return request.answer(to_response(
      request.name, problem.empty() ? availability{true, "A single node needs no catalog yet."}
                                    : unavailable_for(problem, "no_members")));
  }
  if (!facts || (!has_members && facts->standing == group_standing::running))
    return node_.peers.hears_all_replicas() ? pending->answer() : query_peers(pending);
  if (!node_.peers.hears_all_replicas() && !is_settled_by_record(*facts))
    return query_peers(pending);
  if (local && local->status.leader == 0 && !local->is_stopped() && !local->is_busy)
    facts->leaderless_reason = local->status.fault;
  request.answer(to_response(request.name, assess_availability(*facts)));
}

void group_pages::query_peers(const std::shared_ptr<pending_request>& pending) {
  const auto targets = peers_to_query(*pending);
  pending->outstanding = targets.size();
  if (targets.empty())
    return pending->answer();
  for (const auto id : targets)
    peers_.get(id, path_of(pending->http_request.name), peer_timeout,
               [pending, id](const result<std::string>& response) {
                 auto page = response ? group_page::read(*response) : response.reason();
                 {
                   const std::lock_guard guard{pending->mutex};
                   pending->reports.pages.emplace(id, std::move(page));
                   if (--pending->outstanding > 0)
                     return;
                 }
                 pending->answer();
               });
}

/// Returns the connected members of the group, or all connected peers if the members are unknown.
std::vector<node_id> group_pages::peers_to_query(const pending_request& pending) const {
  std::vector<node_id> targets;
  if (pending.http_request.is_local)
    return targets;
  const auto* local = pending.reports.most_current();
  const auto gauge = node_.reports.board.find(pending.http_request.name);
  const auto members = local != nullptr                       ? local->configuration()
                       : gauge != nullptr && gauge->members() ? *gauge->members()
                                                              : membership::configuration{};
  for (const auto& [id, link] : pending.reports.links)
    if (link.is_connected && (members.voters.empty() || members.is_member(id)))
      targets.push_back(id);
  return targets;
}

group_reports group_pages::initial_reports() const {
  group_reports reports{.local_node = node_.options.id, .now_ms = node_.context.wall_clock_ms()};
  if (node_.peers.past->is_blank())
    reports.wiped.insert(reports.local_node);
  for (const auto& [id, peer] : node_.peers.known.all()) {
    reports.links.emplace(
      id, group_reports::peer_link_state{.is_connected = peer.is_connected,
                                         .since_ms = node_.peers.since_ms(peer),
                                         .refusal = peer.is_refused ? peer.reason : std::string{}});
    if (node_.peers.registry->is_blank(id))
      reports.wiped.insert(id);
  }
  return reports;
}

void group_pages::read_local(const std::string& name, callback done) {
  const auto group = find_(name);
  if (!group)
    return done(group.reason());
  replicas_.query({*group}, replica_inspector::scope::all, local_timeout,
                  [this, name, done = std::move(done)](const std::vector<replica_answer>& answers) {
                    done(make_page(name, answers.front()));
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
  page.has_room = node_.room.is_there();
  page.has_vote = !node_.peers.past->is_blank();
  page.has_state = !gauge || !gauge->lacks_state;
  page.reaches_leader =
    leader != node_id{} && (leader == self || node_.peers.registry->is_connected(leader));
  return page;
}

} // namespace caucus
