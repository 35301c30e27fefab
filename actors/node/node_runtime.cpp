#include "actors/node/node_runtime.hpp"

#include "actors/cluster/service.hpp"
#include "actors/json/text_sink.hpp"
#include "actors/links/peer_link.hpp"
#include "actors/links/pulse.hpp"
#include "actors/links/transport_hub.hpp"
#include "actors/node/cluster_joiner.hpp"
#include "actors/node/lone_start.hpp"
#include "actors/node/node_supervisor.hpp"
#include "actors/node/peer_seeker.hpp"
#include "actors/node/startup/group_founding.hpp"
#include "actors/node/startup/required_state.hpp"
#include "actors/outcomes/crash_file.hpp"
#include "actors/peers/founding_origin.hpp"
#include "actors/skips/skip_registry.hpp"
#include "actors/storage/gc.hpp"
#include "actors/storage/log_fetcher.hpp"
#include "actors/storage/progress_file.hpp"
#include "actors/storage/snapshotter.hpp"
#include "actors/storage/wal_writer.hpp"
#include "caucus/port_protection.hpp"
#include "persistence/disk/descriptors.hpp"
#include "persistence/disk/origin_file.hpp"

#include <caf/send.hpp>

namespace caucus {

template <class Handle>
void node_runtime::watch(const Handle& who, std::string name) {
  caf::anon_send(parts_.node->supervisor,
                 node_watch{caf::actor_cast<caf::strong_actor_ptr>(who), std::move(name)});
}

node_runtime::node_runtime(caf::actor_system& system, node_parts parts)
  : system_{system}, parts_{std::move(parts)} {}

node_runtime::~node_runtime() { stop(); }

result<std::shared_ptr<node_runtime>>
node_runtime::start(caf::actor_system& system, const node_options& options,
                    const std::shared_ptr<node_environment>& environment) {
  if (auto valid = validate(options); !valid)
    return valid.reason();
  persistence::fill_standard_descriptors();
  // A node that disowns its directory during the start does the rest at a second attempt.
  for (bool may_repeat = true;; may_repeat = false) {
    const node_parts parts;
    parts.node->options = options;
    parts.node->environment = environment;
    parts.node->lines = leveled_log::around(environment->log);
    parts.node->lines->set_least(options.log_level);
    parts.routing->uncommitted = std::make_shared<budget>(options.node_uncommitted_bytes_max);
    parts.routing->inbound = std::make_shared<budget>(options.inbound_bytes_max);
    auto runtime = std::make_shared<node_runtime>(system, parts);
    const auto opened = runtime->open_all();
    if (opened)
      return runtime;
    if (!may_repeat || !parts.peers->past || parts.peers->past->why_disowned().empty())
      return opened.reason();
    runtime->stop();
    parts.peers->links.reset(); // Frees the port.
  }
}

result<void> node_runtime::open_all() {
  if (auto read = ports_.open_access(); !read)
    return read;
  const bool joins = !parts_.node->options.join_at.empty();
  auto from = open_backups(parts_.node->options);
  if (!from)
    return std::move(from).reason();
  // The address first: if it is taken, nothing has been written.
  auto opened =
    joins ? cluster_joiner{*parts_.node, *parts_.peers, ports_, stored_}.join() : ports_.bind();
  if (opened && !joins)
    opened = open_with_witness(*parts_.node, ports_, stored_, *from);
  if (opened)
    opened = open_execution_files();
  return opened ? start_actors() : opened;
}

result<void> node_runtime::start_actors() {
  const auto& options = parts_.node->options;
  threads_.start(options);
  const auto peers = stored_.first_peers();
  remember_peers(peers);
  spawn_supervisor(peers);
  spawn_services();
  spawn_cluster();
  groups_.start(cluster_.get());
  add_link({}); // Those who are no peers are one of them.
  for (const auto& [id, places] : peers)
    add_link(id);
  transport::node_identity self{hash_cluster_name(options.cluster), options.id,
                                stored_.recovery.directory, stored_.recovery.boot,
                                stored_.recovery.founding};
  parts_.peers->links->expect_certificate_for(options.id, parts_.peers->own_address().host);
  if (cluster_)
    cluster_->report_stored(stored_.managed);
  parts_.peers->links->serve(ports_.serve(cluster_, control_, threads_.counts().http));
  if (auto started = parts_.peers->links->start(self, inbound_); !started)
    return started.reason();
  if (!health().healthy) // It has failed meanwhile.
    parts_.peers->links->serve_only_http();
  const auto places = places_to_dial(peers, options);
  parts_.peers->known.set_places(places, parts_.node->lasting_ns());
  parts_.peers->links->set_places(places);
  if (!options.join_at.empty() && !parts_.node->environment->is_cooperative)
    seeker_ = pulse_actor{threads_.spawn<peer_seeker>(threads_.start_thread("caucus.seeker"),
                                                      parts_.node, parts_.peers, parts_.reports)};
  await_former_peers();
  if (cluster_)
    cluster_->withhold_readiness();
  ports_.note_started();
  if (const auto why = parts_.peers->past->why_disowned(); !why.empty())
    return error{errc::identity_mismatch, why};
  std::set<group_id> deleted;
  for (const auto& x : stored_.recovery.tombstones)
    deleted.insert(x.group);
  if (cluster_)
    cluster_->start(std::move(stored_.managed), std::move(deleted));
  parts_.node->log().info("event=node_started node=" + std::to_string(options.id.value())
                          + " boot=" + std::to_string(stored_.recovery.boot.value())
                          + " peer_address=" + to_string(parts_.peers->links->local_endpoint())
                          + " data=" + stored_.directory->path()
                          + " groups=" + std::to_string(stored_.group_count) + " founders=\""
                          + parts_.peers->registry->founding().members + "\"");
  if (protection_of(options) == port_protection::none)
    parts_.node->log().info(
      R"(event=insecure reason="whoever reaches this node's port has full rights")");
  return {};
}

void node_runtime::remember_peers(const peer_places& peers) {
  const auto& options = parts_.node->options;
  auto members = ids_of(options.members);
  for (const auto& [id, places] : peers)
    members.insert(id);
  parts_.peers->registry = std::make_unique<peer_registry>(
    options.id, members, stored_.recovery.peers, stored_.recovery.founding);
  parts_.peers->past = std::make_unique<own_past>(
    stored_.recovery.directory, stored_.own.before,
    who_may_know(stored_.recovery.founding, options, stored_.recovery.groups),
    stored_.own.is_blank);
  parts_.peers->past->set_storage_version(stored_.own.storage_version);
  if (stored_.has_founded)
    parts_.peers->past->note_founding();
  if (!options.join)
    parts_.peers->past->begin_listening();
  parts_.peers->gate = std::make_unique<feature_gate>(spoken_level(options), stored_.own.level);
}

void node_runtime::spawn_supervisor(const peer_places& peers) {
  parts_.node->supervisor = threads_.spawn<node_supervisor>(
    threads_.consensus_home(0), parts_.node, parts_.peers, parts_.routing, parts_.storage,
    node_supervisor::callbacks{
      .on_failed = [this](const error& reason) { fail(reason); },
      .on_replica_died = [this](group_id group,
                                const error& reason) { groups_.fail_group(group, reason); },
      .on_group_failed = [this](group_id group,
                                const error& reason) { groups_.end_replicated(group, reason); },
      .on_new_peer = [this](node_id peer) { add_peer(peer); },
      .on_gone_peer = [this](node_id peer) { return remove_peer(peer); },
      .on_listened = [this] { inbound_.end_listening(); }},
    peers);
  parts_.node->supervisor->attach_functor([this](const caf::error& reason) {
    fail({errc::invariant_violated, "the node's supervisor actor died: " + to_string(reason)});
  });
}

void node_runtime::spawn_services() {
  constexpr auto disk_hangs = "the disk hasn't answered";
  const auto& [node, peers, routing, reports, storage] = parts_;
  auto* const shared_home = threads_.consensus_home(0);
  peers->sender = threads_.spawn<transport_hub>(shared_home, node, peers, routing);
  storage->wal = threads_.spawn_blocking<wal_writer>(
    disk_hangs, threads_.start_thread("caucus.wal"), stored_.log, node, storage);
  spawner_.spawn_dispatchers();
  storage->states = stored_.states;
  storage->store = std::make_shared<const snapshot_store>(*stored_.directory, stored_.reader,
                                                          hash_cluster_name(node->options.cluster));
  collector_ = threads_.spawn_blocking<gc>(disk_hangs, threads_.start_thread("caucus.gc"),
                                           stored_.reader, node, storage, routing);
  // Constructed, not assigned: CAF 1.1 can't assign a handle with one message (typed_actor.hpp).
  storage->reader = log_reader_actor{threads_.spawn_blocking<log_fetcher>(
    disk_hangs, threads_.start_thread("caucus.reader"), std::move(stored_.reader), node)};
  storage->snapshots = threads_.spawn_blocking<snapshotter>(
    "a snapshot is still being written or sent",
    threads_.start_thread("caucus.snapshot", snapshotter::niceness), storage->store,
    stored_.recovery.boot.value(), node, storage, peers, routing);
  pulse_ = pulse_actor{threads_.spawn<pulse>(shared_home, node, routing, reports, storage)};
  control_ = threads_.spawn<control_actor>(shared_home, node);
  watch(peers->sender, "transport");
  for (const auto& dispatcher : routing->dispatchers)
    watch(dispatcher.actor(), "dispatcher");
  watch(storage->wal, "wal_writer");
  watch(storage->reader, "log_reader");
  watch(storage->snapshots, "snapshotter");
  watch(collector_, "gc");
  watch(pulse_, "pulse");
}

result<void> node_runtime::open_execution_files() {
  const bool is_simulated = parts_.node->environment->is_cooperative;
  progress_file::setup how{.directory = stored_.directory,
                           .boot = static_cast<uint32_t>(stored_.recovery.boot.value()),
                           .program = progress_file::identify_program(),
                           .accepted_changes = parts_.node->options.accepted_changes};
  if (is_simulated) // Each simulated crash is a power failure.
    how.program = how.boot;
  for (const auto* groups : {&stored_.recovery.groups, &stored_.managed})
    for (const auto& x : *groups)
      how.stored_groups.insert(x.descriptor.group.value());
  parts_.storage->progress = std::make_shared<progress_file>(how);
  if (!is_simulated && !stored_.directory->path().empty()) {
    parts_.storage->origin = std::make_shared<persistence::origin_file>(stored_.directory->path());
    if (parts_.storage->origin->is_copy())
      parts_.node->log().warning(
        R"(event=directory_is_a_copy action="see caucus destinations for held calls")");
    parts_.storage->crashes =
      std::make_shared<outcomes::crash_file>(stored_.directory->path(), how.program);
    for (const auto& x : parts_.storage->crashes->unreported())
      parts_.node->log().error("group=" + x.group
                               + " event=ended_in_handler actor=" + json_codec::quoted(x.actor)
                               + " message=" + json_codec::quoted(x.message)
                               + R"( action="correct the handler; until then, this call fails")");
  }
  parts_.storage->skips = std::make_shared<skips::skip_registry>(
    stored_.directory,
    skips::execution_file::setup{is_simulated ? "" : stored_.directory->path(),
                                 stored_.recovery.directory.value(), how.boot, how.stored_groups});
  return parts_.storage->skips->load(how.stored_groups);
}

void node_runtime::spawn_cluster() {
  if (!parts_.node->environment->has_cluster_layer)
    return;
  const auto on_spawn = [this](const caf::actor& who) {
    threads_.census().add(who);
    watch(who, "cluster");
  };
  cluster_ = std::make_shared<cluster::service>(cluster::service::setup{
    .system = system_,
    .context = {*parts_.node, *parts_.peers, *parts_.routing, *parts_.reports, *parts_.storage,
                groups_, [this] { return ports_.pages().is_ready(); }, *stored_.directory,
                stored_.recovery.boot},
    .own_thread = threads_.start_thread("caucus.cluster"),
    .group_workers = threads_.consensus_homes(),
    .health_thread = threads_.start_thread("caucus.health"),
    .comparer_thread = threads_.start_thread("caucus.compare"),
    .on_spawn = on_spawn,
    .plan = stored_.plan,
    .client_homes = threads_.guest_homes(),
    .calls_thread = parts_.node->network ? threads_.start_thread("caucus.calls") : nullptr});
  spawner_.set_observer(cluster_.get());
  inbound_.set_call_handler(std::bind_front(&cluster::service::on_call, cluster_.get()));
}

void node_runtime::await_former_peers() {
  using namespace std::chrono_literals;
  const auto& past = *parts_.peers->past;
  const auto& wait_until = parts_.node->environment->wait_until;
  const auto is_disowned = [&] { return !past.why_disowned().empty(); };
  // A node that is alone, or has begun with a backup, could serve without asking anybody.
  if (stored_.has_founded || parts_.node->options.members.size() == 1)
    wait_until([&] { return !past.is_listening() || is_disowned() || !health().healthy; }, 60s);
  // If peers answer later, an old copy of a directory is found out all the same, by a failure.
  if (stored_.own.storage_version != 0 && !parts_.peers->known.all().empty())
    wait_until([&] { return inbound_.has_heard_peer() || is_disowned(); }, 200ms);
}

void node_runtime::add_link(node_id peer) {
  auto link = threads_.spawn<peer_link>(threads_.consensus_home(0), peer, parts_.node, parts_.peers,
                                        parts_.routing);
  watch(link, "peer_link");
  inbound_.add_link(peer, link);
  links_.emplace(peer, std::move(link));
}

void node_runtime::add_peer(node_id peer) {
  std::lock_guard guard{mutex_};
  if (is_stopped_)
    return;
  parts_.peers->registry->add_member(peer);
  add_link(peer);
}

peer_link_actor node_runtime::remove_peer(node_id peer) {
  std::lock_guard guard{mutex_};
  if (is_stopped_)
    return {};
  parts_.peers->registry->remove_member(peer);
  inbound_.remove_link(peer);
  auto link = links_.extract(peer);
  return link ? std::move(link.mapped()) : peer_link_actor{};
}

void node_runtime::fail(const error& reason) {
  {
    std::lock_guard guard{mutex_};
    if (is_stopped_ || (!ports_.has_started() && !parts_.peers->past->why_disowned().empty()))
      return;
    if (health_.healthy) {
      health_ = {false, to_string(reason)};
      groups_.refuse_new_groups(health_.reason);
      parts_.peers->hung_up_ns = parts_.node->lasting_ns();
    }
  }
  parts_.node->log().error("event=node_failed node="
                           + std::to_string(parts_.node->options.id.value()) + " reason=\""
                           + to_string(reason)
                           + "\" action=\"all groups of this node are out of service; restart the "
                             "node once the cause is gone\"");
  parts_.routing->routes.for_each(
    [&](const replica_actor& replica) { caf::anon_send(replica, group_fault{reason}); });
  parts_.peers->links->serve_only_http(); // Else groups that sleep would wait for leaders here.
}

node_health node_runtime::health() const {
  std::lock_guard guard{mutex_};
  auto told = health_;
  if (told.healthy)
    told.trouble =
      ports_.has_started() ? parts_.storage->room.why_no_entries() : "the node is starting";
  if (told.healthy && cluster_
      && cluster_->copy().all()->removed.contains(parts_.node->options.id.value()))
    told.trouble = "this node was removed from the cluster: stop it and delete its data directory";
  if (told.healthy && told.trouble.empty() && parts_.peers->may_be_second())
    told.trouble = two_clusters_error;
  if (told.healthy && told.trouble.empty() && threads_.is_exhausted())
    told.trouble = "handlers of " + std::to_string(worker::threads_max)
                   + " actors haven't returned, and other actors wait for a thread";
  return told;
}

} // namespace caucus
