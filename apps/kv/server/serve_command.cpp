#include "apps/kv/server/serve_command.hpp"

#include "actors/messages/message_instances.hpp"
#include "apps/kv/etcd/gateway.hpp"
#include "apps/kv/fail.hpp"
#include "apps/kv/server/cluster_tracker.hpp"
#include "apps/kv/server/data_api.hpp"
#include "apps/kv/server/grpc_port.hpp"
#include "apps/kv/server/kubernetes_pod.hpp"
#include "apps/kv/server/snapshot_api.hpp"
#include "apps/kv/server/store_opener.hpp"
#include "apps/kv/watch/watch_hub.hpp"
#include "apps/serving/daemon.hpp"
#include "base/rng.hpp"
#include "transport/http/server.hpp"

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>

#include <iostream>

namespace kv {

namespace {

class node_system_config : public caf::actor_system_config {
public:
  node_system_config() {
    caucus::setup(*this);
    caucus::spelling::register_messages<caf::id_block::kv>(*this);
    // Consensus runs on Caucus's own workers. CAF's scheduler only serves the clients.
    caucus::spelling::set_threads(*this, 1);
  }
};

uint64_t cluster_id_for(const std::string& cluster) {
  uint64_t id = 1;
  for (const char letter : cluster)
    id = caucus::rng::mix(id + static_cast<unsigned char>(letter));
  return id;
}

std::string public_address(caucus::endpoint address, const caucus::node_options& node) {
  if (is_unspecified(address)) // Clients can't connect to 0.0.0.0.
    address.host = node.members.at(node.id).host;
  return to_string(address);
}

/// Records this node's client addresses in the store, and the limits from its command line. Retries
/// until that succeeds.
caf::behavior announcer(caf::event_based_actor* self, const store_actor& store,
                        const store_options& options) {
  const auto retry = [self](const caf::error&) {
    self->delayed_send(self, std::chrono::seconds{1}, announce_atom_v);
  };
  self->send(self, announce_atom_v);
  return {[self, store, options, retry](announce_atom) {
    const auto& own_options = options.serving;
    const auto announce_limits = [self, store, options, retry] {
      if (options.limits)
        self->request(store, caf::infinite, *options.limits).then([self] { self->quit(); }, retry);
      else
        self->quit();
    };
    const auto id = own_options.node.id.value();
    const auto grpc = options.grpc ? public_address(*options.grpc, own_options.node) : "";
    const auto announce_http = [self, store, id, announce_limits, retry,
                                http = public_address(own_options.client, own_options.node)] {
      self->request(store, caf::infinite, announce_atom_v, id, http).then(announce_limits, retry);
    };
    self->request(store, caf::infinite, announce_atom_v, grpc_address_id(id), grpc)
      .then(announce_http, retry);
  }};
}

/// Whether the data directory belongs to a cluster of one although the options list other members.
/// The node would then acknowledge writes that its operator believes to be replicated.
bool is_alone_by_mistake(caf::actor_system& system, const caucus::group_actor& group,
                         const caucus::node_options& node_options) {
  if (node_options.members.size() == 1 || node_options.force_new_cluster || node_options.join
      || !node_options.join_at.empty())
    return false;
  bool is_alone = false;
  const caf::scoped_actor self{system};
  self->request(group, caf::infinite, caucus::members_request{})
    .receive(
      [&](const caucus::group_members& current) {
        is_alone = current.is_member && current.members.size() == 1;
      },
      [](const caf::error&) {}); // The node's health check reports the failure.
  return is_alone;
}

/// Requests for the node's own status bypass the gate. `snapshots` must outlive the handler.
caucus::http::request_handler route_http(const etcd_gateway& etcd, const snapshot_api& snapshots,
                                         std::shared_ptr<client_gate> gate) {
  const auto serve = [&etcd, data = std::make_shared<const data_api>(etcd)](
                       const caucus::http::exchange_ptr& exchange) {
    if (!data->serve(exchange) && !etcd.serve(exchange))
      exchange->answer({.status = 404, .type = "text/plain", .body = "Not Found\n"});
  };
  return [serve, &snapshots, gate = std::move(gate)](const caucus::http::exchange_ptr& exchange) {
    const auto& path = exchange->asked().path;
    if (snapshots.serve(exchange))
      return;
    if (gate->is_open() || path == "/version"
        || (path.starts_with("/v3") && path.ends_with("/maintenance/status")))
      serve(exchange);
    else if (path == "/health")
      exchange->answer(
        {.status = 503,
         .body = R"({"health":"false","reason":"no leader has brought this node up to date"})"});
    else
      gate->pass([serve, exchange] { serve(exchange); }, path.starts_with("/v1")
                                                           ? data_api::error_callback_for(exchange)
                                                           : callbacks_for(exchange).refuse);
  };
}

void stop_and_wait(caf::actor_system& system, const caf::actor& actor) {
  const caf::scoped_actor self{system};
  self->send_exit(actor, caf::exit_reason::user_shutdown);
  self->wait_for(actor);
}

/// Opens the client ports. Replaces each port 0 in `options` by the port that was chosen.
caucus::result<grpc_port> listen(store_options& options, caucus::http::server& http,
                                 const api_backend& store,
                                 const std::shared_ptr<client_gate>& gate) {
  const auto listen_error = [](const caucus::endpoint& where, const caucus::error& error) {
    return caucus::error{error.code,
                         "can't serve clients at " + to_string(where) + ": " + error.what};
  };
  auto& client = options.serving.client;
  const auto listening = http.listen(client);
  if (!listening)
    return listen_error(client, listening.reason());
  client.port = listening->port;
  if (!options.grpc)
    return grpc_port{};
  auto grpc = grpc_port::open(*options.grpc, store, gate);
  if (!grpc)
    return listen_error(*options.grpc, grpc.reason());
  options.grpc->port = grpc->address.port;
  return grpc;
}

void print_addresses(const caucus::node& node, const store_options& options) {
  const auto& node_options = options.serving.node;
  std::cout << "node " << node_options.id.value() << " of cluster " << node_options.cluster
            << ": peers " << to_string(node.peer_endpoint()) << ", clients http://"
            << to_string(options.serving.client)
            << (options.grpc ? ", gRPC " + to_string(*options.grpc) : "") << ", data "
            << node_options.data_directory << std::endl;
}

int serve(caf::actor_system& system, store_options options,
          std::vector<serving::client_port> reserved) {
  auto& node_options = options.serving.node;
  auto node = serving::start(system, node_options);
  if (!node)
    return node.reason().code == caucus::errc::stopping ? 0 : fail(node.reason().what);
  node->set_not_ready(store_opener::not_ready);
  node_options.id = node->id(); // With --join-at these are known only now.
  node_options.members.emplace(node_options.id, node->address());
  const store_actor store = node->spawn_replicated(group_name, make_store());
  const auto group = node->group(group_name);
  if (!group || is_alone_by_mistake(system, *group, node_options)) {
    node->stop();
    return fail(!group ? group.reason().what
                       : node_options.data_directory
                           + " is a single node's, but --members lists others: list only this "
                             "node, or back it up and restore that into empty directories");
  }
  const auto access = std::make_shared<const store_access>(system, store);
  const std::chrono::milliseconds election_timeout{node_options.tick_ms
                                                   * node_options.election_ticks};
  const auto tracker = std::make_shared<cluster_tracker>(
    cluster_id_for(node_options.cluster), node_options.id.value(), 2 * election_timeout);
  const auto follower = follow_group(system, *group, tracker);
  const auto local_store = caucus::reading(store, caucus::consistency::local);
  const caf::actor watches = system.spawn<watch_hub>(local_store, *group, tracker);
  const etcd_gateway etcd{{access, tracker, watches, answer_limits{options.answer_bytes_max}}};
  const snapshot_api snapshots{system, *group};
  const auto gate = std::make_shared<client_gate>();
  const caf::actor opener = system.spawn<store_opener>(
    store_opener::dependencies{*node, store, tracker, gate, watches, election_timeout,
                               std::chrono::milliseconds{node_options.proposal_timeout_ms}});
  auto http = std::make_unique<caucus::http::server>(
    caucus::http::server_limits{.body_bytes_max = size_t{4} << 20,
                                .partial_bytes_max = size_t{1} << 30},
    route_http(etcd, snapshots, gate));
  reserved.clear();
  std::vector<caf::actor> helpers{watches, caf::actor_cast<caf::actor>(follower)};
  std::string problem;
  auto grpc = listen(options, *http, etcd, gate);
  if (grpc) {
    helpers.push_back(system.spawn(announcer, store, options));
    print_addresses(*node, options);
    if (const auto health = serving::wait_for_end(*node); !health.healthy)
      problem = "the node has failed: " + health.reason;
  } else {
    problem = grpc.reason().what;
  }
  caf::anon_send(watches, watch_close{stopping}); // Their clients go to other nodes at once.
  serving::stop(*node, node_options);             // Answers the requests that are in progress.
  stop_and_wait(system, opener);                  // It may still be releasing queued requests.
  gate->close(stopping);
  http.reset();
  if (grpc)
    grpc->server_handle.reset();
  for (const auto& actor : helpers)
    caf::anon_send_exit(actor, caf::exit_reason::user_shutdown);
  return problem.empty() ? 0 : fail(problem);
}

} // namespace

std::vector<serving::client_address> store_options::for_clients() const {
  std::vector<serving::client_address> all{{"--client", serving.client}};
  if (grpc)
    all.push_back({"--grpc", *grpc});
  return all;
}

int run_serve(const store_options& options) {
  auto reserved = serving::prepare(options.serving.node, options.for_clients());
  if (!reserved)
    return fail(reserved.reason().what);
  if (options.is_pod) {
    const auto discarded = discard_data_of_former_member(options.serving.node.data_directory);
    if (!discarded)
      return fail(discarded.reason().what);
    if (*discarded)
      std::cerr << "caucus-kv: this pod has left its cluster earlier, so it joins as a new node\n";
  }
  node_system_config config;
  caf::actor_system system{config};
  return serve(system, options, *std::move(reserved));
}

} // namespace kv
