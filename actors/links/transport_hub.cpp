#include "actors/links/transport_hub.hpp"

#include "actors/links/said_again.hpp"

namespace caucus {

transport_hub::transport_hub(caf::actor_config& cfg, spelling::run_queue* home,
                             node_context_ptr node, peer_context_ptr peers,
                             routing_context_ptr routing)
  : on_worker{cfg, home},
    node_{std::move(node)},
    peers_{std::move(peers)},
    routing_{std::move(routing)} {}

transport_actor::behavior_type transport_hub::make_behavior() {
  return {
    [this](transport_send_all& turn) { on_send_all(turn); },
    [this](transport_send& x) {
      for (auto& message : x.messages)
        waiting_[message.to].push_back({x.group, std::move(message.body)});
      arm();
    },
    [this](transport_flush) {
      is_armed_ = false;
      flush();
    },
  };
}

caf::resumable::resume_result transport_hub::resume(spelling::run_queue* host, size_t messages) {
  // Other schedulers may run single messages on purpose, or know no limit.
  const size_t waiting = home() == nullptr ? 0 : mailbox().size();
  return transport_actor::base::resume(host, waiting + messages);
}

void transport_hub::on_send_all(transport_send_all& turn) {
  for (auto& [to, messages] : turn.all) {
    auto& waiting = waiting_[to];
    if (waiting.empty())
      waiting = std::move(messages);
    else
      std::ranges::move(messages, std::back_inserter(waiting));
  }
  if (mailbox().empty())
    flush();
  else
    arm();
}

void transport_hub::arm() {
  if (is_armed_)
    return;
  is_armed_ = true;
  send(this, transport_flush{});
}

void transport_hub::flush() {
  for (auto& [peer, messages] : waiting_) {
    if (messages.empty())
      continue;
    // Only these groups sent something that is lost now; a leader falls back to probing the peer.
    // Else a dead peer would cost each of thousands of leaders a message a tick.
    auto& groups = senders_;
    groups.clear();
    uint64_t unrepeated = 0;
    for (auto& message : messages) {
      if (is_said_again(message.body))
        continue;
      ++unrepeated;
      if (groups.empty() || groups.back() != message.group)
        groups.push_back(message.group);
    }
    if (peers_->links->send(peer, std::exchange(messages, {})))
      continue;
    node_->metrics->outbound_dropped.fetch_add(unrepeated, std::memory_order_relaxed);
    for (auto group : groups)
      if (auto replica = routing_->routes.find(group))
        send(replica, group_peer_down{peer});
  }
}

} // namespace caucus
