#include "actors/cluster/catalog_actors/catalog_replica.hpp"

#include "actors/cluster/catalog_actors/catalog_actor.hpp"
#include "actors/cluster/rules/next_step.hpp"
#include "caucus/reading.hpp"

#include <caf/send.hpp>

namespace caucus::cluster {

namespace {

/// Limits that suit the program's commands may be too low for the catalog's.
node_options options_of_catalog(node_options options) {
  const node_options defaults;
  for (const auto member : {&node_options::proposal_bytes_max, &node_options::uncommitted_bytes_max,
                            &node_options::waiting_commands_max, &node_options::sessions_max,
                            &node_options::snapshot_entries, &node_options::proposal_timeout_ms,
                            &node_options::priority})
    options.*member = defaults.*member;
  options.forward_proposals = true;
  options.compare_entries = 1'000'000;            // A comparison reads all groups.
  options.snapshot_log_bytes = uint64_t{4} << 20; // Each node that joins reads the rest.
  return options;
}

/// An empty replica that takes the place of this one, as a newcomer.
persistence::group_descriptor successor_of(const persistence::group_descriptor& x) {
  return {x.group, x.generation, x.name, replica_uid{x.uid.value() + 1}, {}};
}

} // namespace

catalog_replica::behavior_type catalog_replica::make_behavior() {
  return {[this](const catalog_command& x) -> replies<uint64_t> {
            execute(x, responder<uint64_t>());
            return later<uint64_t>();
          },
          [this](const catalog_recovery& x) -> replies<uint64_t> {
            recover(x.gone, responder<uint64_t>());
            return later<uint64_t>();
          },
          [this](const commands_executed&) { read_changes(); },
          [this](const wake_up&) { on_tick(); },
          [this](catalog_start& x) { start(x); },
          [this](const catalog_found& x) { create(x.first); },
          [this](replica_stored& x) { on_stored(x); }};
}

void catalog_replica::on_exit() {
  waiting_.clear();
  on_recovered_ = nullptr;
  handle_ = local_ = nullptr;
}

replica_storage catalog_replica::storage() {
  return {context_, caf::actor_cast<caf::actor>(context_.catalog)};
}

void catalog_replica::start(catalog_start& x) {
  nameless_ = std::move(x.nameless);
  if (x.stored)
    open(*std::move(x.stored), false);
  on_tick();
}

void catalog_replica::create(const discovery_answer& first) {
  if (status_.mark != 0 || !is_catalog(first.mark))
    return;
  persistence::recovered_group made{
    .descriptor = {hash_group(directory_name, first.mark), first.mark, std::string{directory_name},
                   replica_uid{1}, to_configuration(first.nodes, first.voters)}};
  if (nameless_.contains(made.descriptor.group)) // It was here before.
    made.damaged = error{errc::wal_corrupt, "the record that created it is damaged"};
  open(std::move(made), true);
}

void catalog_replica::open(persistence::recovered_group stored, bool is_new) {
  auto& node = context_.node;
  descriptor_ = stored.descriptor;
  status_.mark = descriptor_.generation;
  for (const auto& [id, address] : descriptor_.members.addresses)
    status_.first_nodes.emplace(id.value(), to_string(address));
  for (const auto id : descriptor_.members.voters)
    status_.first_voters.insert(id.value());
  context_.copy->set(status_);
  node.catalog_facts.set_mark(status_.mark);

  const auto& voters = descriptor_.members.voters;
  replica_host::opening how{catalog_table(), options_of_catalog(node.options), is_new,
                            !stored.last && !voters.empty() && *voters.begin() == node.options.id};
  // `catalog_discovery` lists this node only if it may found. A node that has joined later may have
  // been a voter before it lost its disk.
  how.is_founder = is_new && voters.contains(node.options.id);
  auto opened =
    stored.damaged ? result<void>{*stored.damaged} : context_.host.open_replica(stored, how);
  if (!opened && opened.reason().code == errc::wal_corrupt
      && !context_.peers.known.all().empty()) { // All other nodes have it.
    descriptor_ = successor_of(descriptor_);
    stored = {.descriptor = descriptor_};
    how.is_new = true;
    how.is_founder = false;
    opened = context_.host.open_replica(stored, how);
  }
  if (!opened && opened.reason().code != errc::stopping)
    node.log().error("event=directory_not_opened reason=\"" + to_string(opened.reason()) + "\"");
  const auto replica = context_.host.find_replica(descriptor_.name, status_.mark);
  gauge_ = context_.reports.catalog_gauge();
  if (!replica.typed || !gauge_)
    return;
  known_commit_ = stored.hard.commit.value();
  handle_ = caf::actor_cast<caf::actor>(replica.typed);
  local_ = caf::actor_cast<caf::actor>(
    reading(caf::actor_cast<catalog_actor>(handle_), consistency::local));
  caf::anon_send(caf::actor_cast<group_actor>(replica.group),
                 caf::actor_cast<command_listener>(context_.catalog));
}

void catalog_replica::close(wal_release::fate fate) {
  storage().release(successor_of(descriptor_), true, fate);
  handle_ = local_ = nullptr;
  ++life_;
  is_reading_ = is_reading_first_ = false;
  read_commit_ = 0;
  for (const auto& [revision, waiter] : std::exchange(waiting_, {}))
    waiter.first(error{errc::leadership_lost, "the catalog was recovered meanwhile"});
}

void catalog_replica::recover(node_set gone, callback<uint64_t> on_done) {
  if (!handle_)
    return on_done(error{errc::invalid_change, "the catalog isn't open on this node"});
  recovery_ = std::move(gone);
  on_recovered_ = std::move(on_done);
  close(wal_release::fate::kept);
}

void catalog_replica::on_stored(replica_stored& x) {
  storage().complete(x);
  if (const auto gone = std::exchange(recovery_, std::nullopt); gone && !x.stored.damaged) {
    auto members = storage().alone();
    for (const auto& [id, address] : x.stored.latest_members().addresses)
      if (members.addresses.emplace(id, address).second)
        members.learners.insert(id);
    context_.node.log().warning("event=catalog_recovered last="
                                + std::to_string(x.stored.last.value()));
    return storage().force(x.stored, members, to_entry(catalog_recovered{*gone}));
  }
  const auto damage = x.stored.damaged;
  open(std::move(x.stored), false);
  if (const auto on_done = std::exchange(on_recovered_, nullptr))
    on_done(damage ? result<uint64_t>{*damage} : context_.self());
}

void catalog_replica::on_tick() {
  const auto& options = context_.node.options;
  delayed_send(this, std::chrono::milliseconds{options.tick_ms}, wake_up{});
  const bool works = handle_ && !gauge_->has_failed;
  // A replica that has lost its snapshot gets nowhere without a leader.
  if (!status_.is_loaded
      && (!works || known_commit_ == 0
          || (gauge_->committed == 0 && ++idle_ticks_ > options.election_ticks)))
    mark_loaded();
  if (works) {
    read_changes();
    if (!status_.is_fresh() && gauge_->leader != 0)
      read_first();
  } else if (handle_ && is_diverged(*gauge_)) {
    context_.node.log().warning(
      "event=catalog_replaced action=\"none: the catalog was recovered from a node that had less "
      "of it, and this node reads it again\"");
    close(wal_release::fate::emptied);
    status_.first_read = revision_ = 0;
    next_ = {};
    context_.copy->set(status_);
    context_.copy->set(catalog_copy::group_map{});
  }
  if (status_.mark == 0)
    send(context_.discovery, cluster_tick{});
  send(context_.replicas, cluster_tick{});
  send(context_.reporter, cluster_tick{});
  send(context_.client, cluster_tick{});
  send(context_.founder, cluster_tick{});
  send(context_.controller, cluster_tick{});
  send(context_.kinds, cluster_tick{});
  for (const auto& relay : context_.relays.all)
    send(relay, cluster_tick{});
  send(context_.calls, cluster_tick{});
  send(context_.balance, cluster_tick{});
  send(context_.upgrade, cluster_tick{});
  send(context_.stops, cluster_tick{});
}

} // namespace caucus::cluster
