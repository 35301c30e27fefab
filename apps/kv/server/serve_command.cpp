#include "apps/kv/server/serve_command.hpp"

#include "apps/kv/etcd_snapshot/import.hpp"
#include "apps/kv/fail.hpp"
#include "apps/kv/members/await_answer.hpp"
#include "apps/kv/members/bootstrap.hpp"
#include "apps/kv/members/cluster_tracker.hpp"
#include "apps/kv/members/member_service.hpp"
#include "apps/kv/members/own_membership.hpp"
#include "apps/kv/peer_port/peer_guard.hpp"
#include "apps/kv/port/tls_files.hpp"
#include "apps/kv/server/announcer.hpp"
#include "apps/kv/server/client_ports.hpp"
#include "apps/kv/server/etcd_directory.hpp"
#include "apps/kv/server/kubernetes_pod.hpp"
#include "apps/kv/server/limit_keeper.hpp"
#include "apps/kv/server/root_founder.hpp"
#include "apps/kv/server/store_opener.hpp"
#include "apps/kv/watch/watch_hub.hpp"
#include "apps/serving/daemon.hpp"
#include "base/feature_level.hpp"
#include "base/rng.hpp"
#include "caucus/port_protection.hpp"
#include "persistence/disk/witness_directory.hpp"
#include "persistence/log/has_log.hpp"

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>

#include <algorithm>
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

/// Whether the data directory belongs to a cluster of one although the options list other members.
/// The node would then acknowledge writes that its operator believes to be replicated.
bool is_alone_by_mistake(const caucus::group_actor& group,
                         const caucus::node_options& node_options) {
  if (node_options.members.size() == 1 || node_options.force_new_cluster || node_options.join
      || !node_options.join_at.empty())
    return false;
  // Without an answer, the node's health check reports the failure.
  const auto current =
    await_answer<caucus::group_members>(group, caf::infinite, caucus::members_request{});
  return current && current->is_member && current->members.size() == 1;
}

void stop_and_wait(caf::actor_system& system, const caf::actor& actor) {
  const caf::scoped_actor self{system};
  self->send_exit(actor, caf::exit_reason::user_shutdown);
  self->wait_for(actor);
}

void print_addresses(const caucus::node& node, const store_options& options) {
  std::cout << "node " << options.node.id.value() << " of cluster " << options.node.cluster
            << ": peers " << to_string(node.peer_endpoint());
  for (const auto& listener : options.listeners) {
    const std::string scheme = listener.is_encrypted ? "https://" : "http://";
    std::cout << (listener.option == "--grpc" ? ", gRPC "
                  : listener.is_status_only   ? ", metrics " + scheme
                                              : ", clients " + scheme)
              << to_string(listener.address);
  }
  std::cout << ", data " << options.node.data_directory << std::endl;
}

/// What a node with etcd's flags has in its data directory. Empty for other nodes.
using etcd_member = std::optional<member_file>;

/// What is ready before the node starts.
struct preparations {
  etcd_member member;
  std::vector<serving::client_port> reserved_ports;
  std::shared_ptr<port::tls_server> client_tls;
  std::shared_ptr<peer_guard> guard;
  std::string root_password_hash; ///< Empty without `--root-password-file`.
};

member_defaults member_defaults_for(const store_options& options, const etcd_member& member) {
  return {.founders = member ? member->founders : std::vector<member_record>{},
          .are_peers_encrypted =
            caucus::protection_of(options.node) != caucus::port_protection::none
            && !(member && options.node.tls_optional),
          .are_clients_encrypted = options.listeners.front().is_encrypted};
}

std::vector<std::string> first_peer_urls_of(const etcd_member& member) {
  if (!member)
    return {};
  const auto own = std::ranges::find(member->founders, member->id, &member_record::id);
  return own != member->founders.end() ? own->peer_urls : member->advertised_urls;
}

std::shared_ptr<api_services> make_services(caucus::node& node, const store_actor& store,
                                            const caucus::group_actor& group,
                                            store_options& options, const preparations& prepared,
                                            const std::shared_ptr<cluster_tracker>& tracker) {
  auto services = std::make_shared<api_services>(options.api);
  services->has_outdated_users = [guard = prepared.guard] { return guard->has_outdated_users(); };
  services->members = std::make_shared<member_service>(
    member_changer::dependencies{node, options.node, store, group,
                                 member_defaults_for(options, prepared.member),
                                 options.api.learners_max},
    tracker);
  return services;
}

/// Serves clients until the node ends, and then stops it. Returns why it has failed, if it has.
std::string serve_clients(caf::actor_system& system, caucus::node& node, const store_actor& store,
                          const caucus::group_actor& group, store_options& options,
                          preparations& prepared) {
  const auto& member = prepared.member;
  const std::chrono::milliseconds election_timeout{options.node.tick_ms
                                                   * options.node.election_ticks};
  const auto tracker = std::make_shared<cluster_tracker>(
    cluster_id_for(options.node.cluster), options.node.id.value(), 2 * election_timeout);
  const auto follower = follow_group(system, group, tracker);
  prepared.guard->attach(store, group, tracker);
  const caf::actor watches =
    system.spawn<watch_hub>(caucus::reading(store, caucus::consistency::local), group, tracker,
                            watch_limits{.progress_period = options.progress_period});
  const auto services = make_services(node, store, group, options, prepared, tracker);
  const api_backend backend{std::make_shared<const store_access>(system, store), tracker, watches,
                            answer_limits{options.answer_bytes_max}, services};
  const auto gate = std::make_shared<client_gate>();
  const caf::actor opener = system.spawn<store_opener>(store_opener::dependencies{
    node, store, tracker, gate, watches, election_timeout,
    std::chrono::milliseconds{options.node.proposal_timeout_ms}, services->has_outdated_users});
  const auto metrics = std::make_shared<metrics_page>(backend, system, node, group);
  const client_router router{backend, std::make_shared<const snapshot_api>(system, group), gate,
                             metrics, [metrics] { return metrics->security_file_problems(); }};
  prepared.reserved_ports.clear();
  std::vector<caf::actor> helpers{watches, caf::actor_cast<caf::actor>(follower)};
  std::string problem;
  auto ports = open_client_ports(options, router, prepared.client_tls,
                                 [guard = prepared.guard] { return guard->is_restricted(); });
  if (ports) {
    helpers.push_back(spawn_announcer(system, store, options, first_peer_urls_of(member)));
    const own_membership own{{node, group, tracker, gate, options.node.data_directory, member}};
    const auto limits =
      member ? std::make_unique<limit_keeper>(options, node, store, tracker) : nullptr;
    const auto& hash = prepared.root_password_hash;
    const auto founder = hash.empty() ? nullptr : std::make_unique<root_founder>(store, hash);
    const periodic_task file_check{
      std::chrono::seconds{1},
      [&] { node.set_security_file_problem(prepared.client_tls->check_files()); }};
    print_addresses(node, options);
    if (const auto health = serving::wait_for_end(node); !health.healthy)
      problem = "the node has failed: " + health.reason;
  } else {
    problem = ports.reason().what;
  }
  tracker->note_stop();
  router.grpc_health().stop();
  prepared.guard->stop_refreshing();
  metrics->close();
  caf::anon_send(watches, watch_close{stopping}); // Their clients go to other nodes at once.
  serving::stop(node, options.node);              // Answers the requests that are in progress.
  stop_and_wait(system, opener);                  // It may still be releasing queued requests.
  gate->close(stopping);
  if (ports)
    ports->reset();
  services->passwords.stop();
  services->maintenance.stop();
  services->members->stop();
  prepared.guard->detach();
  for (const auto& actor : helpers)
    caf::anon_send_exit(actor, caf::exit_reason::user_shutdown);
  return problem;
}

caucus::result<caucus::node> start_node(caf::actor_system& system, store_options& options) {
  auto node = serving::start(system, options.node);
  const bool is_alone_already =
    !node && node.reason().code == caucus::errc::already_exists && options.node.force_new_cluster;
  if (!is_alone_already || !options.etcd) // etcd accepts the flag on the only member.
    return node;
  options.node.force_new_cluster = false;
  return serving::start(system, options.node);
}

int serve(caf::actor_system& system, store_options options, preparations& prepared) {
  auto node = start_node(system, options);
  if (!node)
    return node.reason().code == caucus::errc::stopping ? 0 : fail(node.reason().what);
  node->set_not_ready(store_opener::not_ready);
  options.node.id = node->id(); // With --join-at these are known only now.
  options.node.members.emplace(options.node.id, node->address());
  const store_actor store = node->spawn_replicated(group_name, make_store());
  const auto group = node->group(group_name);
  if (!group || (!prepared.member && is_alone_by_mistake(*group, options.node))) {
    node->stop();
    return fail(!group ? group.reason().what
                       : options.node.data_directory
                           + " is a single node's, but --members lists others: list only this "
                             "node, or back it up and restore that into empty directories");
  }
  finish_import(options);
  const auto problem = serve_clients(system, *node, store, *group, options, prepared);
  return problem.empty() ? 0 : fail(problem);
}

/// Imports a snapshot, and finds the place of a node with etcd's flags in its cluster.
caucus::result<void> prepare_directory(store_options& options, etcd_member& member) {
  if (!options.etcd)
    return prepare_import(options);
  const auto& node = options.node;
  if (!node.require_state && !node.force_new_cluster)
    if (auto made = make_parent_folders(node.data_directory); !made)
      return made;
  if (has_restored_membership(node.data_directory))
    options.etcd->joins_existing_cluster = false; // The restore's flags count, not this start's.
  if (auto imported = prepare_import(options); !imported)
    return imported;
  if (options.import.is_offline) {
    if (auto recorded = record_restored_membership(options); !recorded)
      return recorded;
  } else {
    auto chosen = choose_membership(options);
    if (!chosen)
      return std::move(chosen).reason();
    member = *std::move(chosen);
    // These flags ask for a new cluster in so many words, and kubeadm runs no `caucus init`. They
    // stay in the command for good, though, so they don't overrule a witness.
    if (options.etcd->is_explicit && !node.require_state
        && !caucus::persistence::find_witness_directory(node.witness_directory, node.data_directory)
        && !caucus::persistence::has_log(node.data_directory))
      options.node.require_empty = true;
  }
  return keep_etcd_out(node.data_directory);
}

/// The store's program is the same as in release 0.3.0, so only the feature level ends the way
/// back. Older data must not wait for `caucus upgrade`, because it serves no clients until then.
void apply_defer_upgrades(caucus::node_options& node) {
  if (!std::exchange(node.defer_upgrades, false) || node.feature_level != 0)
    return;
  node.feature_level = caucus::feature_level::oldest;
  warn("--defer-upgrades limits the feature level to " + std::to_string(node.feature_level)
       + "; remove it once you need no way back");
}

} // namespace

int run_serve(store_options options) {
  preparations prepared;
  prepared.client_tls = std::make_shared<port::tls_server>(options.tls);
  if (!options.import.is_offline)
    if (const auto loaded = prepared.client_tls->load(); !loaded)
      return fail(loaded.reason().what);
  if (!options.root_password_file.empty()) {
    auto hash = read_root_password(options.root_password_file, options.api.bcrypt_cost);
    if (!hash)
      return fail(hash.reason().what);
    prepared.root_password_hash = *std::move(hash);
  }
  if (const auto skipped = port::describe_skipped_suites(options.tls); !skipped.empty())
    kv::warn(skipped);
  if (const auto ready = prepare_directory(options, prepared.member); !ready)
    return fail(ready.reason().what);
  if (options.import.is_offline)
    return 0;
  apply_defer_upgrades(options.node);
  auto reserved = serving::prepare(options.node, options.for_clients());
  if (!reserved)
    return fail(reserved.reason().what);
  if (options.is_pod) {
    const auto discarded = discard_data_of_former_member(options.node.data_directory);
    if (!discarded)
      return fail(discarded.reason().what);
    if (*discarded)
      std::cerr << "caucus-kv: this pod has left its cluster earlier, so it joins as a new node\n";
  }
  prepared.reserved_ports = *std::move(reserved);
  prepared.guard = std::make_shared<peer_guard>(options.node, prepared.client_tls);
  options.node.port_policy = prepared.guard;
  node_system_config config;
  caf::actor_system system{config};
  return serve(system, std::move(options), prepared);
}

} // namespace kv
