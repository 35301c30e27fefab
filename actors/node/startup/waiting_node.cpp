#include "actors/node/startup/waiting_node.hpp"

#include "actors/admin/http/cross_site.hpp"
#include "actors/admin/http/json_responses.hpp"
#include "actors/clients/client_connection.hpp"
#include "actors/cluster/calls/group_proxy.hpp"
#include "actors/gateway/gateway.hpp"
#include "actors/node/startup/join_requests.hpp"
#include "actors/node/startup/new_cluster.hpp"
#include "base/one_line.hpp"
#include "persistence/disk/file_system_id.hpp"
#include "persistence/log/has_log.hpp"

#include <filesystem>

namespace caucus {

namespace {

using cluster::entry_answer;
using cluster::entry_state;

constexpr std::chrono::milliseconds pause_between_rounds{250};
constexpr auto waiting_words =
  "this node has no cluster yet: run 'caucus init' once to found a new one, or start the nodes of "
  "the existing one";

entry_answer describe_process(const peer_context& peers) {
  const auto& node = *peers.node;
  const auto& environment = *node.environment;
  const auto address = to_string(peers.own_address());
  entry_answer self{.state = entry_state::waiting,
                    .process =
                      rng::mix(environment.seed ^ hash_group(address, 0).value()
                               ^ rng::mix(static_cast<uint64_t>(environment.wall_clock_ns()))),
                    .address = address};
  for (const auto& where : node.options.join_at)
    self.join_at.insert(to_string(where));
  return self;
}

std::string describe_lone_wait(const peer_context& peers, const std::string& objection) {
  return "this node's data directory " + peers.node->options.data_directory + " is empty, and "
         + objection + ". To begin a new, empty cluster instead, run 'caucus init --nodes "
         + to_string(peers.own_address()) + "'";
}

http::response text_response(unsigned status, const std::string& text) {
  return {.status = status,
          .type = "text/plain; charset=utf-8",
          .body = text,
          .headers = {{"Cache-Control", "no-store"}}};
}

} // namespace

waiting_node::waiting_node(caf::actor_system& system, const peer_context& peers,
                           const access_gate& access, const std::string& objection)
  : system_{system},
    node_{*peers.node},
    peers_{peers},
    access_{access},
    self_{describe_process(peers)},
    first_reason_{objection.empty() ? waiting_words
                                    : on_one_line(describe_lone_wait(peers, objection))} {}

result<entry_answer> waiting_node::wait() {
  const auto& environment = *node_.environment;
  if (environment.is_cooperative)
    return ask_for_id();
  const bool is_lone = node_.options.join_at.empty();
  if (auto loaded = is_lone ? result<void>{} : calls_.load(); !loaded)
    return loaded.reason();
  if (auto opened = open_port(); !opened)
    return opened.reason();
  const std::shared_ptr<void> closer{nullptr, [this](void*) { peers_.links->stop(); }};
  for (bool is_first = true;; is_first = false) {
    // A founder's call is no cause for alarm, and the round that follows it brings an id.
    const auto callers = calls_.all();
    auto answer = is_lone ? look_for_own_past() : ask_for_id();
    if (answer || !(may_wait_ || is_lone) || answer.reason().code == errc::invalid_change)
      return answer;
    report(callers);
    if (is_first) {
      node_.log().info("event=waits_for_init address=" + self_.address + " action=\""
                       + why_waiting() + "\"");
      if (environment.on_waiting)
        environment.on_waiting();
    }
    if (environment.is_interrupted && environment.is_interrupted())
      return error{errc::stopping, "stopped while waiting for 'caucus init'"};
    const auto init = await_init();
    if (!init)
      continue;
    auto plan = plan_founding(init->body);
    if (plan) {
      init->exchange->answer(json_response(R"({"nodes":)" + std::to_string(plan->nodes.size())
                                           + (is_lone ? R"(,"is_lone":true)" : "") + "}\n"));
      environment.pause(pause_between_rounds); // For the answer, before the port closes.
      return entry_answer{.plan = *std::move(plan)};
    }
    init->exchange->answer(error_response(409, {errc::invalid_change, plan.reason().what}));
    const std::lock_guard guard{mutex_};
    is_initializing_ = false;
  }
}

result<void> waiting_node::open_port() {
  const client_connection::setup how{
    .system = &system_,
    .find = [this](const std::string& name) -> result<caf::strong_actor_ptr> {
      if (name == cluster::join_service_name)
        return cluster::group_proxy::make_handler(
          system_,
          [this](std::string_view request, const auto& done) { done(refuse_join(request)); });
      if (name != cluster::entry_service_name)
        return error{errc::stopping, why_waiting()};
      return cluster::group_proxy::make_handler(
        system_, [this](std::string_view request, const auto& done) { done(answer(request)); });
    },
    .frame_bytes_max = node_.options.frame_bytes_max};
  peers_.links->serve({.on_client =
                         [how](transport::client_link_ptr link) {
                           return std::make_shared<client_connection>(how, std::move(link));
                         },
                       .on_http = access_.guard([this](const http::exchange_ptr& x) { serve(x); }),
                       .format_http_refusal = access_.refusal_formatter()});
  return peers_.links->start({.cluster = hash_cluster_name(node_.options.cluster)}, *this);
}

result<void> waiting_node::on_hello(const transport::node_identity& /*peer*/) {
  return error{errc::identity_mismatch, waiting_words};
}

void waiting_node::on_introduction(const transport::node_identity& peer) {
  calls_.note(peer.founding.id, peer.node);
}

result<shared_bytes> waiting_node::refuse_join(std::string_view request) {
  if (const auto asked = cluster::read_join_request(request);
      asked && asked->cluster == node_.options.cluster)
    calls_.note(founding_id{asked->founding}, node_id{asked->node});
  return error{errc::stopping, "that node has an empty directory, and waits for its cluster"};
}

std::string waiting_node::why_waiting() const {
  const auto callers = calls_.all();
  return callers.empty()
           ? first_reason_
           : "this node has an empty directory, but was called by " + describe_callers(callers);
}

void waiting_node::report(const member_calls::callers& callers) {
  if (std::exchange(callers_logged_, callers.size()) < callers.size())
    node_.log().warning("event=called_by_member action=\"" + why_waiting() + "\"");
  // `caucus init` asks only the listed nodes, and this node may not be one of them.
  if (!self_.join_at.contains(self_.address))
    for (const auto& [founding, member] : callers)
      for (const auto& where : node_.options.join_at) // The next round repeats a failed request.
        static_cast<void>(ask_to_join(node_, where, {node_.options.cluster, member, founding}));
}

result<entry_answer> waiting_node::look_for_own_past() {
  if (!calls_.all().empty())
    return entry_answer{.is_replacement = true};
  std::error_code ignored;
  const auto path = std::filesystem::absolute(node_.options.data_directory, ignored);
  // Only a mount brings all files at once. A copy may still be in progress.
  if (const auto now = persistence::file_system_id(path);
      now && std::exchange(file_system_, *now) != *now && persistence::has_log(path))
    return entry_answer{};
  return error{errc::no_leader, first_reason_};
}

result<entry_answer> waiting_node::ask_for_id() {
  const auto& options = node_.options;
  may_wait_ = may_wait_ || self_.join_at.contains(self_.address);
  error failures;
  for (const auto& where : options.join_at) {
    auto answer = ask_to_enter(node_, where, {options.cluster, self_.address, process(), true});
    if (answer && answer->state == entry_state::member)
      return answer;
    may_wait_ = may_wait_ || answer;
    if (!answer && answer.reason().code == errc::identity_mismatch
        && !std::exchange(has_told_refusal_, true))
      node_.log().warning("event=peer_refused address=" + to_string(where) + " reason=\""
                          + on_one_line(answer.reason().what) + "\"");
    add_join_failure(failures, where,
                     answer ? error{errc::no_leader, "it has no cluster yet"} : answer.reason());
    if (failures.code == errc::invalid_change)
      break;
  }
  const std::lock_guard guard{mutex_};
  obstacle_ = on_one_line(failures.what);
  return failures;
}

std::optional<waiting_node::init_request> waiting_node::await_init() {
  std::unique_lock guard{mutex_};
  init_has_come_.wait_for(guard, pause_between_rounds, [this] { return init_.has_value(); });
  return std::exchange(init_, std::nullopt);
}

/// Two commands at once can't both succeed: each of their nodes tells the other that it is busy.
result<cluster::founding_plan> waiting_node::plan_founding(const init_body& init) {
  const auto& options = node_.options;
  const auto& restore = init.restore;
  cluster::founding_plan plan{.seed = rng::mix(process()) | 1, .restore = restore};
  if (!restore.empty()) {
    auto with_backup = options;
    with_backup.restore_file = restore;
    const auto found = open_backups(with_backup);
    if (!found || found->missing.code != errc::none)
      return found ? found->missing : found.reason();
  }
  auto callers = calls_.all();
  const cluster::entry_request request{options.cluster, self_.address, process(), false, restore};
  for (const auto& where : options.join_at) {
    const auto refuse = [&](const std::string& why) {
      return error{errc::invalid_change, "nothing was founded: " + to_string(where) + " " + why};
    };
    const auto answer = ask_to_enter(node_, where, request);
    if (!answer)
      return refuse("doesn't agree, and all nodes of --join-at must: " + answer.reason().what);
    if (answer->state == entry_state::member)
      return refuse("belongs to a cluster already, which this node will join");
    if (answer->state == entry_state::initializing && answer->process != process())
      return refuse("is taking another 'caucus init'");
    if (answer->join_at != self_.join_at)
      return refuse("has another --join-at; give all nodes the same list");
    const auto is_taken = [&](const auto& x) { return x.second == answer->address; };
    if (std::any_of(plan.nodes.begin(), plan.nodes.end(), is_taken))
      return refuse("has the same address as another node of --join-at, " + answer->address);
    callers.insert(answer->callers.begin(), answer->callers.end());
    plan.ids.emplace(answer->process, plan.ids.size() + 1);
    plan.nodes.emplace(plan.ids.size(), answer->address);
  }
  if (!are_all_overruled(callers, init.despite_cluster))
    return error{errc::invalid_change, "nothing was founded: the waiting nodes were called by "
                                         + describe_callers(callers)};
  if (options.join_at.empty()) {
    plan.ids.emplace(process(), options.id.value());
    plan.nodes.emplace(options.id.value(), self_.address);
  }
  if (!plan.ids.contains(process()) || plan.ids.size() > membership::members_max)
    return error{errc::invalid_change,
                 "nothing was founded: send this to one of the nodes that --join-at lists"};
  return plan;
}

result<shared_bytes> waiting_node::answer(std::string_view request) {
  const auto asked = cluster::read_entry_request(request);
  if (!asked)
    return error{errc::invalid_proposal, asked.reason().what};
  if (asked->cluster != node_.options.cluster)
    return error{errc::invalid_change,
                 on_one_line("the cluster there is called '" + node_.options.cluster + "'")};
  for (const auto& path : split_backup_names(asked->restore))
    if (std::error_code ignored; !std::filesystem::exists(path, ignored))
      return error{errc::invalid_proposal, on_one_line("its machine doesn't have " + path)};
  auto own = self_;
  if (!asked->wants_id)
    own.callers = calls_.all();
  if (const std::lock_guard guard{mutex_}; is_initializing_)
    own.state = entry_state::initializing;
  return shared_bytes::copy_of(to_bytes(own));
}

void waiting_node::serve(const http::exchange_ptr& x) {
  const auto& request = x->asked();
  if (request.path == "/livez")
    return x->answer(text_response(200, "ok"));
  if (!request.refusal.empty() && request.path != "/readyz")
    return x->answer(error_response(403, {errc::identity_mismatch, request.refusal}));
  if (request.path == "/v1/init" && request.method == "POST")
    return take_init(x);
  if (request.path == "/v1/may-stop/reserve"
      || (request.path == "/v1/may-stop" && request.query.empty()))
    return x->answer(json_response(
      R"({"node":0,"may_stop":true,"why":"yes: this node has no cluster yet.","is_final":false,)"
      R"("reserved_ms":0})"
      "\n"));
  auto why = why_waiting();
  if (!request.refusal.empty() && why != waiting_words) // Strangers learn no paths and no ids.
    why = "this node's data directory is empty, although it may have had data, as when its volume "
          "isn't mounted: see its log, or run 'caucus status'";
  if (const std::lock_guard guard{mutex_}; request.refusal.empty() && !obstacle_.empty())
    why += " (" + obstacle_ + ")";
  if (gateway::refuse_while_starting(x, why))
    return;
  x->answer(request.path.starts_with("/v1/") ? error_response(503, {errc::no_leader, why})
                                             : text_response(503, why + "\n"));
}

void waiting_node::take_init(const http::exchange_ptr& x) {
  if (const auto why = cross_site_refusal(*x, node_.options); !why.empty())
    return x->answer(error_response(403, {errc::identity_mismatch, why}));
  const auto body = x->header("Content-Type").starts_with("application/json")
                      ? read_init_body(x->asked().body)
                      : error{errc::invalid_argument,
                              "the request needs the header 'Content-Type: application/json'"};
  if (!body)
    return x->answer(error_response(400, body.reason()));
  const std::lock_guard guard{mutex_};
  if (std::exchange(is_initializing_, true))
    return x->answer(
      error_response(409, {errc::invalid_change, "this node is taking another 'caucus init'"}));
  init_ = {x, *body};
  init_has_come_.notify_one();
}

} // namespace caucus
