#include "actors/node/node_supervisor.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// Looking for peers that nobody needs asks all groups: once for the news of thousands.
constexpr std::chrono::milliseconds look_after{500};
/// Who was removed and runs on hears why it isn't let in; for good it could be one too few, if it
/// was added again where this node couldn't hear of it.
constexpr std::chrono::minutes refused_for{1};
/// Peers dial a node that is away at least once a second (`transport_limits::backoff_max`).
constexpr std::chrono::milliseconds listens_for{1500};
constexpr std::chrono::milliseconds listening_step{50};

} // namespace

node_supervisor::node_supervisor(caf::actor_config& cfg, spelling::run_queue* home,
                                 node_context_ptr node, peer_context_ptr peers,
                                 routing_context_ptr routing, storage_context_ptr storage,
                                 callbacks runtime, peer_places places)
  : on_worker{cfg, home},
    node_{std::move(node)},
    peers_{std::move(peers)},
    routing_{std::move(routing)},
    storage_{std::move(storage)},
    runtime_{std::move(runtime)},
    places_{std::move(places)} {
  for (const auto& [id, addresses] : places_)
    for (const auto& x : addresses)
      warn_of_address(id, x);
  chosen_level_ = peers_->gate->agreed();
}

node_actor::behavior_type node_supervisor::make_behavior() {
  set_down_handler([this](caf::down_msg& down) { on_death(down); });
  if (peers_->past && peers_->past->is_listening())
    delayed_send(this, listening_step, node_listened{});
  return {
    [this](const node_wal_failed& x) {
      if (!is_stopping_)
        runtime_.on_failed(x.reason);
    },
    [this](const node_watch& x) {
      auto who = caf::actor_cast<caf::actor>(x.who);
      monitor(who);
      watched_.emplace(who.address(), x.name);
    },
    [this](const node_watch_replica& x) {
      monitor(x.who);
      replicas_.emplace(x.who.address(), x.group);
    },
    [this](const node_group_failed& x) {
      if (!is_stopping_)
        runtime_.on_group_failed(x.group, x.reason);
    },
    [this](const node_members& x) { learn(x); },
    [this](node_level_heard) { choose_level(); },
    [this](const node_drop_peer& x) { drop(x); },
    [this](node_find_unneeded) {
      is_looking_ = false;
      if (is_stopping_)
        return;
      forget_old_places();
      begin_to_leave();
    },
    [this](const node_let_in& x) { peers_->registry->let_in(x.peer); },
    [this](const node_ban& x) {
      if (x.is_lifted)
        return lift_ban(x.peer);
      peers_->registry->ban(x.peer);
      begin_to_leave();
    },
    [this](node_listened) {
      if (!is_stopping_)
        listen();
    },
    [this](const node_place_heard& x) {
      if (!is_stopping_ && places_.contains(x.peer) && learn_place(x.peer, x.address))
        dial();
    },
    [this](node_stopping) { is_stopping_ = true; },
  };
}

/// The time begins anew with each peer that comes, so that all founders end it together. Otherwise
/// the early ones would elect a leader, and the last one would be a newcomer.
void node_supervisor::listen() {
  if (peers_->past->is_first() || peers_->past->replaces())
    return;
  const auto met_before = met_.size();
  met_.merge(peers_->registry->connected());
  listened_ = met_.size() == met_before ? listened_ + listening_step : std::chrono::milliseconds{};
  if (listened_ >= listens_for && peers_->past->is_listening())
    runtime_.on_listened();
  delayed_send(this, listening_step, node_listened{});
}

void node_supervisor::on_exit() { runtime_ = {}; }

void node_supervisor::on_death(const caf::down_msg& down) {
  if (is_stopping_)
    return;
  if (auto service = watched_.extract(down.source))
    runtime_.on_failed({errc::invariant_violated, "the node's " + service.mapped()
                                                    + " actor died: " + to_string(down.reason)});
  else if (auto replica = replicas_.extract(down.source);
           replica && down.reason) // Else it was closed.
    runtime_.on_replica_died(
      replica.mapped(),
      {errc::invariant_violated, "the replica's actor died: " + to_string(down.reason)});
}

void node_supervisor::learn(const node_members& x) {
  if (is_stopping_)
    return;
  groups_.insert_or_assign(x.group, x);
  bool is_news = false;
  for (auto* members : {&x.committed, &x.in_force})
    for (auto& [id, address] : (*members)->addresses)
      if (id != node_->options.id && !peers_->registry->is_banned(id))
        is_news |= learn_place(id, x.is_catalog ? listed_or(address, id, node_->options) : address);
  if (is_news)
    dial();
  choose_level();
  if (!std::exchange(is_looking_, true))
    delayed_send(this, look_after, node_find_unneeded{});
}

void node_supervisor::lift_ban(node_id peer) {
  peers_->registry->lift_ban(peer);
  for (const auto known = groups_; const auto& [id, group] : known) // For the peer's addresses.
    learn(group);
}

bool node_supervisor::learn_place(node_id peer, const endpoint& address) {
  auto [known, is_new] = places_.try_emplace(peer);
  if (is_new)
    runtime_.on_new_peer(peer);
  auto& places = known->second;
  if (std::find(places.begin(), places.end(), address) != places.end())
    return false;
  warn_of_address(peer, address);
  places.insert(places.begin(), address);
  return true;
}

void node_supervisor::dial() {
  const auto places = places_to_dial(places_, node_->options);
  peers_->known.set_places(places, node_->lasting_ns());
  peers_->links->set_places(places);
}

void node_supervisor::choose_level() {
  const auto level = peers_->gate->decide(places_);
  if (is_stopping_ || level == chosen_level_)
    return;
  chosen_level_ = level;
  // Durable first, so that a start knows what was in force while some peers were away.
  send(storage_->wal,
       wal_pin_peer{
         {{}, directory_id{level}}, {}, [node = node_, peers = peers_, routing = routing_, level] {
           peers->gate->set_agreed(level);
           node->log().info("event=feature_level level=" + std::to_string(level));
           routing->routes.broadcast_news();
         }});
}

/// Those that no group names any more, unless none names the peer: who was removed is still told
/// so.
void node_supervisor::forget_old_places() {
  // As a rule all groups agree, and thousands that open needn't be asked.
  if (std::none_of(places_.begin(), places_.end(), [](auto& x) { return x.second.size() > 1; }))
    return;
  std::map<node_id, std::set<std::string>> named;
  for (auto& [group, x] : groups_)
    for (auto* members : {&x.in_force, &x.committed})
      for (auto& [id, address] : (*members)->addresses)
        named[id].insert(to_string(address));
  size_t forgotten = 0;
  for (auto& [id, places] : places_)
    if (auto still = named.find(id); still != named.end())
      forgotten += std::erase_if(
        places, [&](const endpoint& x) { return !still->second.contains(to_string(x)); });
  if (forgotten > 0)
    dial();
}

void node_supervisor::warn_of_address(node_id peer, const endpoint& now) {
  const auto told = node_->options.members.find(peer);
  if (told != node_->options.members.end() && told->second != now && node_->options.join_at.empty())
    node_->log().warning("event=address_differs peer=" + std::to_string(peer.value())
                         + " members=" + to_string(told->second) + " group=" + to_string(now)
                         + " action=\"both are tried: if the peer has moved, change its address in "
                           "the group (caucus move-member), otherwise correct --members\"");
}

bool node_supervisor::is_needed(node_id peer) const {
  if (peers_->registry->is_banned(peer))
    return false;
  auto self = node_->options.id;
  bool is_waiting = groups_.empty(); // For somebody to tell us of a group's members.
  for (auto& [id, group] : groups_) {
    if (group.in_force->is_member(peer) || group.committed->is_member(peer))
      return true;
    // While we read of a group's past, nobody knows whom we hear it from; and who was removed
    // keeps what it has.
    if (!group.in_force->voters.empty() && !group.in_force->is_member(self))
      return true;
    is_waiting = is_waiting || group.in_force->voters.empty();
  }
  return is_waiting && node_->options.members.contains(peer);
}

/// Who was removed may still want to hear that it was: for two election timeouts the core tells it
/// (`core::drop_departed`), and so long it may take until it asks for votes and is told then.
void node_supervisor::begin_to_leave() {
  auto& options = node_->options;
  const std::chrono::milliseconds grace{4 * options.election_ticks * options.tick_ms};
  for (auto& [id, address] : places_) {
    if (is_needed(id)) {
      leaving_.erase(id);
    } else if (auto [leaving, is_new] = leaving_.try_emplace(id, last_ticket_ + 1); is_new) {
      ++last_ticket_;
      delayed_send(this, grace, node_drop_peer{id, last_ticket_});
    }
  }
}

void node_supervisor::drop(const node_drop_peer& x) {
  auto leaving = leaving_.find(x.peer);
  if (is_stopping_ || leaving == leaving_.end() || leaving->second != x.ticket)
    return;
  leaving_.erase(leaving);
  if (is_needed(x.peer))
    return;
  places_.erase(x.peer);
  if (auto link = runtime_.on_gone_peer(x.peer)) {
    watched_.erase(link.address());
    demonitor(link.address());
    send_exit(link, caf::exit_reason::user_shutdown);
  }
  delayed_send(this, refused_for, node_let_in{x.peer});
  dial();
  choose_level(); // It may have been the one that was waited for.
  node_->log().info("event=peer_dropped peer=" + std::to_string(x.peer.value())
                    + " reason=\"no group has it as a member any more\"");
}

} // namespace caucus
