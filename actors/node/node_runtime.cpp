#include "actors/node/node_runtime.hpp"

#include "actors/cluster/service.hpp"
#include "actors/group/group_dispatcher.hpp"
#include "actors/group/group_replica.hpp"
#include "actors/group/machine_host.hpp"
#include "actors/links/peer_link.hpp"
#include "actors/links/pulse.hpp"
#include "actors/links/transport_hub.hpp"
#include "actors/node/access/access_gate.hpp"
#include "actors/node/node_supervisor.hpp"
#include "actors/node/peer_seeker.hpp"
#include "actors/node/startup/group_founding.hpp"
#include "actors/node/startup/required_state.hpp"
#include "actors/replicated/machine_services.hpp"
#include "actors/storage/gc.hpp"
#include "actors/storage/log_fetcher.hpp"
#include "actors/storage/snapshotter.hpp"
#include "actors/storage/wal_writer.hpp"
#include "persistence/disk/descriptors.hpp"

#include <caf/send.hpp>

#include <algorithm>

namespace caucus {

namespace {

/// What it means if a stop waits for such an actor.
template <class Actor>
constexpr std::string_view if_left() {
  if (std::is_same_v<Actor, snapshotter>)
    return "a snapshot is still being written or sent";
  return std::is_same_v<
           Actor, wal_writer> || std::is_same_v<Actor, log_fetcher> || std::is_same_v<Actor, gc>
           ? "the disk hasn't answered"
           : actor_census::anybody;
}

} // namespace

template <class Actor, class... Ts>
auto node_runtime::spawn_on(spelling::run_queue* home, Ts&&... xs) {
  caf::actor_config config{home};
  auto who = caf::actor_cast<typename Actor::actor_hdl>(
    system_.spawn_class<Actor, caf::no_spawn_options>(config, home, std::forward<Ts>(xs)...));
  census_.add(who, if_left<Actor>());
  return who;
}

template <class Actor, class... Ts>
auto node_runtime::spawn_blocking(std::string thread_name, Ts&&... xs) {
  if (context_->environment->is_cooperative)
    return spawn_on<Actor>(nullptr, std::forward<Ts>(xs)...);
  auto& thread =
    own_threads_.emplace_back(std::make_unique<worker>(system_, std::move(thread_name)));
  if constexpr (requires { Actor::niceness; })
    thread->start(Actor::niceness);
  else
    thread->start();
  return spawn_on<Actor>(thread->home(), std::forward<Ts>(xs)...);
}

node_runtime::node_runtime(caf::actor_system& system, node_context_ptr context)
  : system_{system},
    context_{std::move(context)},
    inbound_{*context_},
    waiting_{std::make_shared<budget>(context_->options.node_uncommitted_bytes_max)} {}

node_runtime::~node_runtime() { stop(); }

result<std::shared_ptr<node_runtime>>
node_runtime::start(caf::actor_system& system, const node_options& options,
                    std::shared_ptr<node_environment> environment) {
  if (auto valid = validate(options); !valid)
    return valid.reason();
  persistence::fill_standard_descriptors();
  // A node that disowns its directory during the start does the rest at a second attempt.
  for (bool may_repeat = true;; may_repeat = false) {
    auto context = std::make_shared<node_context>();
    context->options = options;
    context->environment = environment;
    context->lines = leveled_log::around(context->environment->log);
    context->lines->set_least(options.log_level);
    context->uncommitted = std::make_shared<budget>(options.node_uncommitted_bytes_max);
    context->inbound = std::make_shared<budget>(options.inbound_bytes_max);
    auto runtime = std::make_shared<node_runtime>(system, context);
    const auto opened = runtime->open_all();
    if (opened)
      return runtime;
    if (!may_repeat || !context->past || context->past->why_disowned().empty())
      return opened.reason();
    runtime->stop();
    context->links.reset(); // Frees the port.
  }
}

result<void> node_runtime::open_all() {
  auto gate = access_gate::open(context_->options, context_->lines);
  if (!gate)
    return std::move(gate).reason();
  access_ = *std::move(gate);
  const bool joins = !context_->options.join_at.empty();
  auto from = open_backups(context_->options);
  if (!from)
    return std::move(from).reason();
  // The address first: if it is taken, nothing has been written.
  auto opened = joins ? join() : open_peer_port();
  if (opened && !joins)
    opened = open_storage(*from);
  return opened ? start_actors() : opened;
}

result<void> node_runtime::open_peer_port() {
  auto links = context_->environment->make_transport(context_->options);
  if (!links)
    return links.reason();
  context_->links = *std::move(links);
  return open_admin_port();
}

void node_runtime::spawn_cluster() {
  const auto services = std::make_shared<machine_services>(machine_services{
    std::make_shared<scratch_space>(directory_, context_->options.actor_memory_bytes),
    context_->actors,
    {}});
  machine_services_ = services;
  if (context_->gate->speaks() < feature_level::directory)
    return;
  const auto watch = [this](const caf::actor& who) {
    census_.add(who);
    caf::anon_send(context_->supervisor,
                   node_watch{caf::actor_cast<caf::strong_actor_ptr>(who), "cluster"});
  };
  const auto start_thread = [this](const char* name) -> spelling::run_queue* {
    if (context_->environment->is_cooperative)
      return nullptr;
    own_threads_.emplace_back(std::make_unique<worker>(system_, name))->start();
    return own_threads_.back()->home();
  };
  cluster_ = std::make_shared<cluster::service>(cluster::service::setup{
    system_, *context_, *this, *directory_, start_thread("caucus.cluster"), consensus_home(0),
    start_thread("caucus.health"), watch, plan_, recovery_.boot});
  services->on_messages = cluster_->line_to_relay();
}

void node_runtime::start_workers() {
  if (context_->environment->is_cooperative)
    return;
  // Consensus blocks nowhere by itself, but writes and reads values of the application's types.
  constexpr uint32_t group_looks = 10;
  constexpr uint32_t machine_looks = 2;
  std::vector<worker*> shared;
  for (uint64_t i = 0; i < context_->options.workers; ++i)
    workers_.push_back(std::make_unique<worker>(system_, "caucus.group" + std::to_string(i),
                                                worker::supervision{&watch_, group_looks}));
  machine_worker_ = std::make_unique<worker>(system_, "caucus.machine",
                                             worker::supervision{&watch_, machine_looks});
  for (auto& thread : workers_)
    shared.push_back(thread.get());
  shared.push_back(machine_worker_.get());
  for (auto* thread : shared)
    thread->start();
  watch_.start(std::move(shared));
}

void node_runtime::spawn_dispatchers() {
  const bool has_threads = !workers_.empty(); // Else the test's scheduler decides what runs when.
  for (size_t i = 0; i < context_->options.workers; ++i) {
    const auto& outbox = outboxes_.emplace_back(std::make_shared<group_outbox>());
    const dispatcher_actor dispatcher =
      spawn_on<group_dispatcher>(consensus_home(i), i, outbox, context_);
    context_->dispatchers.emplace_back(dispatcher, has_threads);
    outbox->open({{dispatcher, has_threads}, context_->wal, {context_->sender, has_threads}});
  }
}

spelling::run_queue* node_runtime::consensus_home(uint64_t shard) {
  return workers_.empty() ? nullptr : workers_[shard % workers_.size()]->home();
}

spelling::run_queue* node_runtime::machine_home(bool is_own) {
  if (!machine_worker_)
    return nullptr;
  if (!is_own)
    return machine_worker_->home();
  if (!spare_threads_.empty()) {
    auto* spare = spare_threads_.back();
    spare_threads_.pop_back();
    return spare;
  }
  own_threads_.push_back(std::make_unique<worker>(system_, "caucus.machine"));
  own_threads_.back()->start();
  return own_threads_.back()->home();
}

result<void> node_runtime::start_actors() {
  auto& options = context_->options;
  start_workers();
  const auto peers = first_peers();
  auto members = ids_of(options.members);
  for (const auto& [id, places] : peers)
    members.insert(id);
  context_->peers = std::make_unique<peer_registry>(options.id, members, recovery_.peers,
                                                    recovery_.founding, options.accept_directories);
  context_->past = std::make_unique<own_past>(
    recovery_.directory, own_.before, who_may_know(recovery_.founding, options, recovery_.groups),
    own_.is_blank);
  context_->past->set_storage_version(own_.storage_version);
  if (has_founded_)
    context_->past->note_founding();
  if (spoken_level(options) >= feature_level::founding && !options.join)
    context_->past->begin_listening();
  context_->gate = std::make_unique<feature_gate>(spoken_level(options), own_.level);
  // `caucus init` has checked all nodes. So a disk that is lost before they have all met heals,
  // too.
  if (membership::origin_name(recovery_.founding) == init_origin_name)
    context_->gate->assume(feature_level::founding);
  context_->supervisor = spawn_on<node_supervisor>(
    consensus_home(0), context_,
    node_supervisor::callbacks{
      .on_failed = [this](const error& reason) { fail(reason); },
      .on_replica_died = [this](group_id group, const error& reason) { fail_group(group, reason); },
      .on_group_failed = [this](group_id group,
                                const error& reason) { end_replicated(group, reason); },
      .on_new_peer = [this](node_id peer) { add_peer(peer); },
      .on_gone_peer = [this](node_id peer) { return remove_peer(peer); },
      .on_listened = [this] { inbound_.end_listening(); }},
    peers);
  context_->supervisor->attach_functor([this](const caf::error& reason) {
    fail({errc::invariant_violated, "the node's supervisor actor died: " + to_string(reason)});
  });
  context_->sender = spawn_on<transport_hub>(consensus_home(0), context_);
  context_->wal = spawn_blocking<wal_writer>("caucus.wal", std::move(log_), context_);
  spawn_dispatchers();
  context_->store = std::make_shared<const snapshot_store>(*directory_, reader_,
                                                           hash_cluster_name(options.cluster));
  context_->collector = spawn_blocking<gc>("caucus.gc", reader_, context_);
  // Constructed, not assigned: CAF 1.1 can't assign a handle with one message (typed_actor.hpp).
  context_->reader =
    log_reader_actor{spawn_blocking<log_fetcher>("caucus.reader", std::move(reader_), context_)};
  context_->snapshots = spawn_blocking<snapshotter>("caucus.snapshot", context_->store,
                                                    recovery_.boot.value(), context_);
  context_->pulse = pulse_actor{spawn_on<pulse>(consensus_home(0), context_)};
  control_ = spawn_on<control_actor>(consensus_home(0), context_);
  spawn_cluster();
  serve_control_api();
  auto watch = [this](const auto& who, std::string name) {
    caf::anon_send(context_->supervisor,
                   node_watch{caf::actor_cast<caf::strong_actor_ptr>(who), std::move(name)});
  };
  watch(context_->sender, "transport");
  for (const auto& dispatcher : context_->dispatchers)
    watch(dispatcher.actor(), "dispatcher");
  watch(context_->wal, "wal_writer");
  watch(context_->reader, "log_reader");
  watch(context_->snapshots, "snapshotter");
  watch(context_->collector, "gc");
  watch(context_->pulse, "pulse");
  add_link({}); // Those who are no peers are one of them.
  for (const auto& [id, places] : peers)
    add_link(id);
  transport::node_identity self{hash_cluster_name(options.cluster), options.id, recovery_.directory,
                                recovery_.boot, recovery_.founding};
  context_->links->expect_certificate_for(options.id, context_->own_address().host);
  if (cluster_)
    cluster_->report_stored(managed_);
  context_->links->serve(visitors());
  if (auto started = context_->links->start(self, inbound_); !started)
    return started.reason();
  if (!health().healthy) // It has failed meanwhile.
    context_->links->serve_only_http();
  const auto places = places_to_dial(peers, options);
  context_->cluster.set_places(places, context_->lasting_ns());
  context_->links->set_places(places);
  if (!options.join_at.empty() && !context_->environment->is_cooperative)
    seeker_ = pulse_actor{spawn_blocking<peer_seeker>("caucus.seeker", context_)};
  await_former_peers();
  if (cluster_)
    cluster_->withhold_readiness();
  has_started_ = true;
  if (const auto why = context_->past->why_disowned(); !why.empty())
    return error{errc::identity_mismatch, why};
  std::set<group_id> deleted;
  for (const auto& x : recovery_.tombstones)
    deleted.insert(x.group);
  if (cluster_)
    cluster_->start(std::move(managed_), std::move(deleted));
  context_->log().info("event=node_started node=" + std::to_string(options.id.value())
                       + " boot=" + std::to_string(recovery_.boot.value())
                       + " peer_address=" + to_string(context_->links->local_endpoint())
                       + " data=" + directory_->path() + " groups=" + std::to_string(stored_groups_)
                       + " founders=\"" + context_->peers->founding().members + "\"");
  return {};
}

void node_runtime::await_former_peers() {
  using namespace std::chrono_literals;
  const auto& past = *context_->past;
  const auto& wait_until = context_->environment->wait_until;
  const auto is_disowned = [&] { return !past.why_disowned().empty(); };
  // A node that is alone, or has begun with a backup, could serve without asking anybody.
  if (has_founded_ || context_->options.members.size() == 1)
    wait_until([&] { return !past.is_listening() || is_disowned() || !health().healthy; }, 60s);
  // If peers answer later, an old copy of a directory is found out all the same, by a failure.
  if (own_.storage_version != 0 && !context_->cluster.all().empty())
    wait_until([&] { return inbound_.has_heard_peer() || is_disowned(); }, 200ms);
}

void node_runtime::add_link(node_id peer) {
  auto link = spawn_on<peer_link>(consensus_home(0), peer, context_);
  caf::anon_send(context_->supervisor,
                 node_watch{caf::actor_cast<caf::strong_actor_ptr>(link), "peer_link"});
  inbound_.add_link(peer, link);
  links_.emplace(peer, std::move(link));
}

void node_runtime::add_peer(node_id peer) {
  std::lock_guard guard{mutex_};
  if (is_stopped_)
    return;
  context_->peers->add_member(peer);
  add_link(peer);
}

peer_link_actor node_runtime::remove_peer(node_id peer) {
  std::lock_guard guard{mutex_};
  if (is_stopped_)
    return {};
  context_->peers->remove_member(peer);
  inbound_.remove_link(peer);
  auto link = links_.extract(peer);
  return link ? std::move(link.mapped()) : peer_link_actor{};
}

void node_runtime::fail(const error& reason) {
  {
    std::lock_guard guard{mutex_};
    if (is_stopped_ || (!has_started_ && !context_->past->why_disowned().empty()))
      return;
    if (health_.healthy) {
      health_ = {false, to_string(reason)};
      context_->hung_up_ns = context_->lasting_ns();
    }
  }
  context_->log().error("event=node_failed node=" + std::to_string(context_->options.id.value())
                        + " reason=\"" + to_string(reason)
                        + "\" action=\"all groups of this node are out of service; restart the "
                          "node once the cause is gone\"");
  context_->routes.for_each(
    [&](const replica_actor& replica) { caf::anon_send(replica, group_fault{reason}); });
  context_->links->serve_only_http(); // Else groups that sleep would wait for leaders here.
}

void node_runtime::fail_group(group_id group, const error& reason) {
  end_replicated(group, reason);
  std::lock_guard guard{mutex_};
  if (is_stopped_)
    return;
  context_->routes.remove(group);
  for (auto& [name, one] : groups_) {
    if (one.group != group)
      continue;
    context_->unready.tell(name, unready_groups::lack::service);
    context_->replicas.set_fault(name, replica_fault::of(reason), one.generation);
    context_->log().error("group=" + name + " event=quarantined reason=\"" + to_string(reason)
                          + "\"");
    auto* handle = caf::actor_cast<caf::abstract_actor*>(one.handle);
    static_cast<group_handle*>(handle)->quarantine({.group = name,
                                                    .node = context_->options.id.value(),
                                                    .role = "quarantined",
                                                    .fault = to_string(reason)});
  }
}

node_health node_runtime::health() const {
  std::lock_guard guard{mutex_};
  auto told = health_;
  if (told.healthy)
    told.trouble = has_started_ ? context_->room.why_not() : "the node is starting";
  if (told.healthy && cluster_
      && cluster_->copy().all()->removed.contains(context_->options.id.value()))
    told.trouble = "this node was removed from the cluster: stop it and delete its data directory";
  if (told.healthy && told.trouble.empty() && machine_worker_ && machine_worker_->is_exhausted())
    told.trouble = "handlers of " + std::to_string(worker::threads_max)
                   + " actors haven't returned, and other actors wait for a thread";
  return told;
}

} // namespace caucus
