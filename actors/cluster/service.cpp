#include "actors/cluster/service.hpp"

#include "actors/cluster/calls/group_proxy.hpp"
#include "actors/cluster/calls/request_router.hpp"
#include "actors/cluster/calls/rpc_endpoint.hpp"
#include "actors/cluster/catalog_actors/catalog_client.hpp"
#include "actors/cluster/catalog_actors/catalog_discovery.hpp"
#include "actors/cluster/catalog_actors/catalog_replica.hpp"
#include "actors/cluster/catalog_actors/catalog_shards.hpp"
#include "actors/cluster/catalog_actors/node_reporter.hpp"
#include "actors/cluster/monitoring/health_monitor.hpp"
#include "actors/cluster/monitoring/own_health.hpp"
#include "actors/cluster/monitoring/replica_comparer.hpp"
#include "actors/cluster/monitoring/stop_coordinator.hpp"
#include "actors/cluster/placement/balancer.hpp"
#include "actors/cluster/placement/placement_controller.hpp"
#include "actors/cluster/relay/call_runner.hpp"
#include "actors/cluster/relay/message_relay.hpp"
#include "actors/cluster/replicas/group_founder.hpp"
#include "actors/cluster/replicas/kind_founder.hpp"
#include "actors/cluster/replicas/recovery_coordinator.hpp"
#include "actors/cluster/replicas/replica_manager.hpp"
#include "actors/cluster/rules/group_settings.hpp"
#include "actors/cluster/rules/placement.hpp"
#include "actors/cluster/versions/upgrade_coordinator.hpp"
#include "actors/context/saved_keys.hpp"
#include "actors/replicated/machine/actor_machine.hpp"
#include "actors/upgrades/version_file.hpp"
#include "caucus/port_protection.hpp"

#include <caf/send.hpp>

namespace caucus::cluster {

namespace {

constexpr uint64_t waiting_requests_max = 16384;
constexpr size_t kinds_max = 256;

error has_stopped() { return {errc::stopping, "the node is stopped"}; }

} // namespace

service::service(const setup& how)
  : system_{how.system},
    context_{how.context},
    plan_{how.plan},
    client_homes_{how.client_homes},
    requests_{std::make_shared<budget>(waiting_requests_max)} {
  context_.former_issuer = saved_keys::read(context_.node.options).issuer;
  const auto coordinator = std::make_shared<caf::weak_actor_ptr>();
  open_programs(coordinator);
  const auto spawn = [&]<class Actor>(std::type_identity<Actor>, spelling::run_queue* home) {
    caf::actor_config config{home};
    auto who = system_.spawn_class<Actor, caf::no_spawn_options>(config, home, &context_);
    how.on_spawn(actors_.emplace_back(caf::actor_cast<caf::actor>(who)));
    return who;
  };
  context_.rpc = spawn(std::type_identity<rpc_endpoint>{}, how.group_workers.front());
  for (auto* home : how.group_workers)
    context_.routers.all.emplace_back(spawn(std::type_identity<request_router>{}, home));
  context_.catalog = spawn(std::type_identity<catalog_replica>{}, how.own_thread);
  context_.discovery = spawn(std::type_identity<catalog_discovery>{}, how.own_thread);
  context_.client = spawn(std::type_identity<catalog_client>{}, how.own_thread);
  context_.reporter = spawn(std::type_identity<node_reporter>{}, how.own_thread);
  context_.replicas = spawn(std::type_identity<replica_manager>{}, how.own_thread);
  context_.founder = spawn(std::type_identity<group_founder>{}, how.own_thread);
  context_.controller = spawn(std::type_identity<placement_controller>{}, how.own_thread);
  context_.recovery = spawn(std::type_identity<recovery_coordinator>{}, how.own_thread);
  context_.kinds = spawn(std::type_identity<kind_founder>{}, how.own_thread);
  for (auto* home : how.group_workers)
    context_.relays.all.emplace_back(spawn(std::type_identity<message_relay>{}, home));
  context_.calls = spawn(std::type_identity<call_runner>{},
                         how.calls_thread != nullptr ? how.calls_thread : how.own_thread);
  context_.balance = spawn(std::type_identity<balancer>{}, how.own_thread);
  context_.upgrade = spawn(std::type_identity<upgrade_coordinator>{}, how.own_thread);
  context_.health = spawn(std::type_identity<health_monitor>{}, how.health_thread);
  context_.stops = spawn(std::type_identity<stop_coordinator>{}, how.health_thread);
  // Constructed, because CAF 1.1 can't assign a handle with one message.
  context_.comparer =
    comparer_actor{spawn(std::type_identity<replica_comparer>{}, how.comparer_thread)};
  *coordinator = caf::actor_cast<caf::weak_actor_ptr>(context_.upgrade);

  context_.reports.replicas.set_first_epoch(rng::mix(context_.peers.past->own().value())
                                            ^ rng::mix(context_.boot.value()));
}

void service::on_elected(const std::string& group, uint64_t generation) {
  if (is_placed(generation))
    caf::anon_send(context_.replicas, replica_elected{group});
  else
    caf::anon_send(context_.founder, replica_elected{group});
  caf::anon_send(context_.upgrade, version_demanded{group});
}

void service::on_failed(const std::string& group, uint64_t generation) {
  if (is_placed(generation))
    caf::anon_send(context_.replicas, replica_failed{group});
}

void service::on_call(group_received parts) const {
  caf::anon_send(context_.rpc, std::move(parts));
}

void service::open_programs(const std::shared_ptr<caf::weak_actor_ptr>& coordinator) {
  auto& node = context_.node;
  upgrades::program_registry::setup how{
    .process = rng::mix(node.environment->seed ^ context_.peers.past->own().value()
                        ^ static_cast<uint64_t>(node.environment->wall_clock_ns()))
               + context_.boot.value(),
    .defers = node.options.defer_upgrades,
    .accepted_changes = node.options.accepted_changes};
  how.on_demand = [coordinator](const std::string& group) {
    if (const auto to = caf::actor_cast<upgrade_actor>(*coordinator))
      caf::anon_send(to, version_demanded{group, !group.empty()});
  };
  context_.programs = std::make_shared<upgrades::program_registry>(std::move(how));
  if (const auto loaded = upgrades::load_versions(
        context_.directory, context_.peers.registry->founding().id.value(), *context_.programs);
      !loaded)
    node.log().warning("event=versions_ignored reason=\"" + loaded.reason().what
                       + R"(" action="none: the groups and the other nodes have the same")");
}

std::string service::version_key(const std::string& name) const {
  const auto own = upgrades::own_actor_key(name);
  return !programs().find(name) && programs().find(own) ? own : name;
}

std::optional<issuer_record> service::issuer_in_force() const {
  if (!copy().status()->is_fresh())
    return std::nullopt;
  return cluster::issuer_in_force(*copy().all(), context_.own_issuer());
}

void service::report_stored(const std::vector<persistence::recovered_group>& stored) {
  for (const auto& x : stored)
    if (is_placed(x.descriptor.generation) && x.descriptor.uid && !x.descriptor.name.empty())
      report_stored_replica(context_.reports, x);
}

void service::withhold_readiness() {
  auto& node = context_.node;
  if (!context_.peers.past->is_first()
      || (!node.options.join_at.empty() && node.catalog_facts.mark() == 0))
    context_.reports.unready.set_repair_reason(std::string{catalog_unread_text});
}

void service::start(std::vector<persistence::recovered_group> stored, std::set<group_id> deleted) {
  catalog_start of_catalog;
  replicas_recovered placed{.deleted = std::move(deleted)};
  for (auto& x : stored) {
    if (x.descriptor.name.empty())
      of_catalog.nameless.insert(x.descriptor.group);
    if (is_catalog(x.descriptor.generation))
      of_catalog.stored = std::move(x);
    else
      placed.stored.push_back(std::move(x));
  }
  caf::anon_send(context_.replicas, std::move(placed)); // Before it hears that the copy is loaded.
  caf::anon_send(context_.catalog, std::move(of_catalog));
  caf::anon_send(context_.health, wake_up{});
  caf::anon_send(context_.comparer, wake_up{});
}

void service::stop() {
  *is_stopped_ = true;
  for (const auto& actor : actors_)
    caf::anon_send_exit(actor, caf::exit_reason::user_shutdown);
  const std::lock_guard guard{mutex_};
  kind_clients_.clear(); // Their clients end once the program has let go of its handles.
}

void service::note_own_group(own_group_opened x) const {
  caf::anon_send(context_.founder, std::move(x));
}

result<void> service::offer(const std::string& kind, const handler_table& table) {
  const auto refuse = [&](const std::string& why) {
    return error{errc::invalid_argument, "kind '" + kind + "': " + why};
  };
  if (auto sound = check_kind(kind); !sound)
    return sound;
  if (const auto names = check_message_names(table); !names)
    return refuse(names.reason().what);
  if (kind == own_actors_kind && table.exposed)
    return refuse("over HTTP, this is the kind of the actors from spawn_replicated");
  if (table.state.applied_index != nullptr)
    return refuse(
      "the cluster can't delete a state that keeps itself (applied_index): use spawn_replicated");
  const std::lock_guard guard{mutex_};
  if (const auto known = offered_.find(kind); known != offered_.end())
    return known->second->rows.data() == table.rows.data()
               && known->second->is_sharded == table.is_sharded
             ? result<void>{}
             : refuse("another type is offered under this name");
  if (offered_.size() >= kinds_max)
    return refuse("a node offers at most " + std::to_string(kinds_max) + " kinds");
  if (auto entered = programs().enter(kind, table); !entered) {
    context_.node.log().error("event=kind_refused reason=\"" + entered.reason().what + "\"");
    if (entered.reason().code == errc::version_mismatch)
      context_.reports.unready.set_outdated(entered.reason().what);
    return entered;
  }
  const auto& options = context_.node.options;
  const auto has_rule = [](const exposed_message& x) { return x.rule != access_rule{}; };
  if (options.oidc_issuer.empty() && is_port_open(options)
      && std::ranges::any_of(table.exposed_messages(), has_rule)
      && !context_.reports.ignores_access_rules.exchange(true))
    context_.node.log().warning(
      "event=rules_ignored kind=" + kind
      + R"( action="everybody who reaches the port may send its messages: set oidc-issuer")");
  offered_.emplace(kind, std::make_shared<const handler_table>(table));
  caf::anon_send(context_.replicas, kind_offered{kind, table});
  caf::anon_send(context_.reporter, kind_offered{kind, table});
  caf::anon_send(context_.discovery, catalog_wanted{});
  return {};
}

result<void> service::offer_actors(const std::string& kind, handler_table table,
                                   const kind_options& how) {
  if (how.shards == 0 || how.shards > shards_max)
    return error{errc::invalid_argument,
                 "a kind has 1 to " + std::to_string(shards_max) + " shards"};
  if (auto valid = check_kind(kind); !valid)
    return valid;
  group_command command{.verb = group_verb::begin_shards,
                        .name = shard_name(kind, {0, how.shards}),
                        .replicas = how.replicas,
                        .settings = how.settings};
  table.is_sharded = true;
  auto offered = check(command);
  if (offered)
    offered = offer(kind, table);
  if (offered)
    caf::anon_send(context_.kinds, shards_wanted{std::move(command)});
  return offered;
}

service::table_ptr service::find_offered(std::string_view kind) const {
  const std::lock_guard guard{mutex_};
  const auto found = offered_.find(kind);
  return found == offered_.end() ? nullptr : found->second;
}

service::offered_kinds service::offered() const {
  const std::lock_guard guard{mutex_};
  return offered_;
}

result<void> service::check_beside_shards(const std::string& name) const {
  const auto kind = kind_of(name);
  const auto count = copy().shard_count(kind);
  const auto shard = parse_shard_name(name);
  if (shard && (count == 0 || count == shard->count))
    return {}; // An operator brings a deleted shard back.
  const std::lock_guard guard{mutex_};
  const auto offered = offered_.find(kind);
  if (count == 0 && (offered == offered_.end() || !offered->second->is_sharded))
    return {};
  return error{errc::invalid_argument,
               "the kind '" + kind + "' has named actors, which need no group of their own"};
}

result<void> service::check(const group_command& x) const {
  if (x.name.size() > 255)
    return error{errc::invalid_argument, "a group's name has 1 to 255 bytes"};
  const auto known = copy().find(x.name);
  if (x.verb == group_verb::erase && known && !is_placed(known->generation)
      && context_.reports.board.find(x.name))
    return error{errc::invalid_change, "this node's program opens the group '" + x.name
                                         + "' itself: take it out of the program first"};
  if (x.verb == group_verb::configure)
    return check_changes(x);
  if (x.verb == group_verb::begin || x.verb == group_verb::import) {
    if (auto allowed = check_beside_shards(x.name); !allowed)
      return allowed;
  } else if (x.verb != group_verb::begin_shards) {
    return {};
  }
  if (auto counted = check_replica_count(x); !counted)
    return counted;
  if (const auto options = with_settings({}, x.settings); !options)
    return options.reason();
  return check_group_name(x.name);
}

template <class T, class Actor, class Request>
void service::post(const Actor& whom, Request what, const callback<T>& done) {
  if (*is_stopped_)
    return done(has_stopped());
  if (!requests_->take(1))
    return done(error{errc::proposal_dropped,
                      "too many requests wait for the cluster's catalog; try again later"});
  ask_from_outside<T>(whom, std::move(what), [room = requests_, done](const result<T>& x) {
    room->give_back(1);
    done(x);
  });
}

void service::post(catalog_request what, const callback<uint64_t>& done) {
  post<uint64_t>(context_.client, std::move(what), done);
}

void service::submit(std::variant<lookup, node_command, group_command> what,
                     const callback<uint64_t>& done) {
  if (const auto* command = std::get_if<group_command>(&what))
    if (const auto sound = check(*command); !sound)
      return done(sound.reason());
  if (const auto* command = std::get_if<node_command>(&what);
      command != nullptr && command->verb == node_verb::release_calls
      && context_.has_copied_directory() && !context_.can_hold_calls_in_catalog())
    return done(error{errc::invalid_change,
                      "this node's data directory is a copy, and releasing its calls needs "
                        + feature_level::describe(feature_level::release_0_4)});
  post(
    {std::move(what), static_cast<int64_t>(context_.node.options.proposal_timeout_ms) * 1'000'000},
    done);
}

void service::submit(node_request what, uint64_t node, const callback<uint64_t>& done) {
  const bool is_known = copy().all()->find(node) != nullptr;
  if (is_known && what == node_request::remove && is_alive(context_.peers, node))
    return done(
      error{errc::invalid_change, node_name(node) + " is running: use leave, or stop it first"});
  if (is_known && what == node_request::leave && !is_alive(context_.peers, node))
    return done(
      error{errc::invalid_change,
            node_name(node) + " doesn't answer: start it, or use remove if it is gone for good"});
  submit(node_command{what == node_request::drain   ? node_verb::drain
                      : what == node_request::keep  ? node_verb::keep
                      : what == node_request::leave ? node_verb::leave
                                                    : node_verb::remove,
                      node},
         done);
}

void service::submit(recovery_request what, const callback<recovery_plan>& done) {
  post<recovery_plan>(context_.recovery, std::move(what), done);
}

void service::submit(backup_part what, const callback<uint64_t>& done) {
  post<uint64_t>(context_.recovery, std::move(what), done);
}

void service::submit(import_request what, const callback<uint64_t>& done) {
  what.group.verb = group_verb::import;
  what.group.holds_calls = true;
  if (const auto sound = check(what.group); !sound)
    return done(sound.reason());
  post<uint64_t>(context_.recovery, std::move(what), done);
}

void service::submit(balance_request what, const callback<balance_report>& done) {
  post<balance_report>(context_.balance, what, done);
}

void service::submit(kinds_request what, const callback<kind_reports>& done) {
  post<kind_reports>(context_.upgrade, what, done);
}

void service::submit(facts_request what, const callback<std::optional<group_facts>>& done) {
  post<std::optional<group_facts>>(context_.health, std::move(what), done);
}

void service::submit(trouble_request what, const callback<trouble_list>& done) {
  post<trouble_list>(context_.health, std::move(what), done);
}

void service::submit(stop_question what, const callback<stop_advice>& done) {
  post<stop_advice>(context_.stops, std::move(what), done);
}

void service::submit(stop_cancellation what, const callback<uint64_t>& done) {
  post<uint64_t>(context_.stops, what, done);
}

void service::submit(upgrade_request what, const callback<uint64_t>& done) {
  what.key = version_key(what.key);
  post<uint64_t>(context_.upgrade, std::move(what), done);
}

caf::strong_actor_ptr service::make_handle(const std::string& name, uint64_t incarnation,
                                           std::span<const handler_row> messages) {
  return handles().make_handle(name, incarnation, messages);
}

handle_factory service::handles() const {
  return {&system_,
          context_.routers,
          is_stopped_,
          std::chrono::milliseconds{context_.node.options.proposal_timeout_ms},
          context_.node.environment->boot_clock_ns,
          context_.copy,
          client_homes_};
}

std::shared_ptr<kind_client> service::reach_kind(const std::string& kind,
                                                 std::span<const handler_row> messages) {
  const std::lock_guard guard{mutex_};
  if (const auto known = kind_clients_.find({kind, messages.data()}); known != kind_clients_.end())
    return known->second;
  if (const auto valid = check_kind(kind); !valid)
    return kind_client::refusing(system_, messages, valid.reason());
  auto made = std::make_shared<kind_client>(
    system_, messages, make_catalog_shards(kind, messages, handles(), context_.kinds));
  if (!*is_stopped_ && kind_clients_.size() < kinds_max)
    kind_clients_.emplace(std::pair{kind, messages.data()}, made);
  return made;
}

std::function<void(const actor_board::gauge_ptr&)> service::line_to_relay() const {
  per_worker<caf::weak_actor_ptr> relays;
  for (const auto& relay : context_.relays.all)
    relays.all.push_back(caf::actor_cast<caf::weak_actor_ptr>(relay));
  return [relays](const auto& sender) {
    if (const auto to = caf::actor_cast<relay_actor>(relays.of(sender->group)))
      caf::anon_send(to, messages_waiting{sender});
  };
}

std::function<void(const actor_board::gauge_ptr&)> service::line_to_call_runner() const {
  return [runner = caf::actor_cast<caf::weak_actor_ptr>(context_.calls)](const auto& sender) {
    if (const auto to = caf::actor_cast<call_runner_actor>(runner))
      caf::anon_send(to, messages_waiting{sender});
  };
}

caf::strong_actor_ptr service::proxy_for_visitor(const std::string& name) {
  if (const auto group = copy().find(name); group && is_placed(group->generation))
    return handles().make_proxy(name, group->incarnation(), {});
  if (const auto shard = parse_shard_name(name);
      shard && shard->count == copy().shard_count(kind_of(name)))
    return handles().make_proxy(name, 0, {}); // It says that the shard was deleted.
  if (const auto kind = kind_of(name); name == shard_prefix(kind))
    return make_shard_counter(system_, kind, context_.copy);
  if (name != join_service_name && name != entry_service_name)
    return nullptr;
  return group_proxy::make_handler(
    system_, [this, name](std::string_view request, const callback<shared_bytes>& done) {
      admit(name, request, done);
    });
}

} // namespace caucus::cluster
