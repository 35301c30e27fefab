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
    // Consensus runs on Caucus's own workers; here is only what serves the clients.
    caucus::spelling::set_threads(*this, 1);
  }
};

uint64_t id_of(const std::string& cluster) {
  uint64_t id = 1;
  for (const char x : cluster)
    id = caucus::rng::mix(id + static_cast<unsigned char>(x));
  return id;
}

std::string public_address(caucus::endpoint address, const caucus::node_options& node) {
  if (is_unspecified(address)) // Fine to listen on, useless to tell others.
    address.host = node.members.at(node.id).host;
  return to_string(address);
}

/// Tells the cluster where this node serves its clients, and its limits if it was told any, as soon
/// as that is possible.
caf::behavior announcer(caf::event_based_actor* self, const store_actor& store,
                        const store_options& options) {
  const auto again = [self](const caf::error&) {
    self->delayed_send(self, std::chrono::seconds{1}, announce_atom_v);
  };
  self->send(self, announce_atom_v);
  return {[self, store, options, again](announce_atom) {
    const auto& own = options.serving;
    const auto say_limits = [self, store, options, again] {
      if (options.limits)
        self->request(store, caf::infinite, *options.limits).then([self] { self->quit(); }, again);
      else
        self->quit();
    };
    const auto id = own.node.id.value();
    const auto grpc = options.grpc ? public_address(*options.grpc, own.node) : "";
    const auto say_http = [self, store, id, say_limits, again,
                           http = public_address(own.client, own.node)] {
      self->request(store, caf::infinite, announce_atom_v, id, http).then(say_limits, again);
    };
    self->request(store, caf::infinite, announce_atom_v, grpc_address_id(id), grpc)
      .then(say_http, again);
  }};
}

/// Whether the data are those of a single node, though the options name others. The node would lead
/// alone, and acknowledge what its operator takes for replicated.
bool is_alone_by_mistake(caf::actor_system& system, const caucus::group_actor& group,
                         const caucus::node_options& told) {
  if (told.members.size() == 1 || told.force_new_cluster || told.join || !told.join_at.empty())
    return false;
  bool is_alone = false;
  const caf::scoped_actor self{system};
  self->request(group, caf::infinite, caucus::members_request{})
    .receive(
      [&](const caucus::group_members& x) { is_alone = x.is_member && x.members.size() == 1; },
      [](const caf::error&) {}); // The node's health tells of that.
  return is_alone;
}

/// What a node says of itself needs no open gate. `snapshots` has to outlive the handler.
caucus::http::request_handler route_http(const etcd_gateway& etcd, const snapshot_api& snapshots,
                                         std::shared_ptr<client_gate> gate) {
  const auto serve =
    [&etcd, data = std::make_shared<const data_api>(etcd)](const caucus::http::exchange_ptr& x) {
      if (!data->serve(x) && !etcd.serve(x))
        x->answer({.status = 404, .type = "text/plain", .body = "Not Found\n"});
    };
  return [serve, &snapshots, gate = std::move(gate)](const caucus::http::exchange_ptr& x) {
    const auto& path = x->asked().path;
    if (snapshots.serve(x))
      return;
    if (gate->is_open() || path == "/version"
        || (path.starts_with("/v3") && path.ends_with("/maintenance/status")))
      serve(x);
    else if (path == "/health")
      x->answer(
        {.status = 503,
         .body = R"({"health":"false","reason":"no leader has brought this node up to date"})"});
    else
      gate->pass([serve, x] { serve(x); }, path.starts_with("/v1") ? data_api::error_callback_for(x)
                                                                   : callbacks_for(x).refuse);
  };
}

void stop_and_wait(caf::actor_system& system, const caf::actor& actor) {
  const caf::scoped_actor self{system};
  self->send_exit(actor, caf::exit_reason::user_shutdown);
  self->wait_for(actor);
}

/// Opens the ports for clients, and writes those that were to be any into `options`.
caucus::result<grpc_port> listen(store_options& options, caucus::http::server& http,
                                 const api_backend& store,
                                 const std::shared_ptr<client_gate>& gate) {
  const auto refusal_at = [](const caucus::endpoint& where, const caucus::error& why) {
    return caucus::error{why.code, "can't serve clients at " + to_string(where) + ": " + why.what};
  };
  auto& client = options.serving.client;
  const auto listening = http.listen(client);
  if (!listening)
    return refusal_at(client, listening.reason());
  client.port = listening->port;
  if (!options.grpc)
    return grpc_port{};
  auto grpc = grpc_port::open(*options.grpc, store, gate);
  if (!grpc)
    return refusal_at(*options.grpc, grpc.reason());
  options.grpc->port = grpc->address.port;
  return grpc;
}

int serve(caf::actor_system& system, store_options options,
          std::vector<serving::client_port> reserved) {
  auto& told = options.serving.node;
  auto node = serving::start(system, told);
  if (!node)
    return node.reason().code == caucus::errc::stopping ? 0 : fail(node.reason().what);
  node->set_not_ready(store_opener::not_ready);
  told.id = node->id(); // With --join-at these are known only now.
  told.members.emplace(told.id, node->address());
  const store_actor store = node->spawn_replicated(group_name, make_store());
  const auto group = node->group(group_name);
  if (!group || is_alone_by_mistake(system, *group, told)) {
    node->stop();
    return fail(!group ? group.reason().what
                       : told.data_directory
                           + " is a single node's, but --members lists others: list only this "
                             "node, or back it up and restore that into empty directories");
  }
  const auto access = std::make_shared<const store_access>(system, store);
  const std::chrono::milliseconds election_timeout{told.tick_ms * told.election_ticks};
  const auto news =
    std::make_shared<cluster_tracker>(id_of(told.cluster), told.id.value(), 2 * election_timeout);
  const auto follower = follow_group(system, *group, news);
  const auto own = caucus::reading(store, caucus::consistency::local);
  const caf::actor watches = system.spawn<watch_hub>(own, *group, news);
  const etcd_gateway etcd{{access, news, watches, answer_limits{options.answer_bytes_max}}};
  const snapshot_api snapshots{system, *group};
  const auto gate = std::make_shared<client_gate>();
  const caf::actor opener = system.spawn<store_opener>(
    store_opener::dependencies{*node, store, news, gate, watches, election_timeout,
                               std::chrono::milliseconds{told.proposal_timeout_ms}});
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
    std::cout << "node " << told.id.value() << " of cluster " << told.cluster << ": peers "
              << to_string(node->peer_endpoint()) << ", clients http://"
              << to_string(options.serving.client)
              << (options.grpc ? ", gRPC " + to_string(*options.grpc) : "") << ", data "
              << told.data_directory << std::endl;
    if (const auto health = serving::wait_for_end(*node); !health.healthy)
      problem = "the node has failed: " + health.reason;
  } else {
    problem = grpc.reason().what;
  }
  caf::anon_send(watches, watch_close{stopping}); // Their clients go to other nodes at once.
  serving::stop(*node, told);                     // What is under way is answered first.
  stop_and_wait(system, opener);                  // It may be passing requests on.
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
