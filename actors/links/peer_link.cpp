#include "actors/links/peer_link.hpp"

namespace caucus {

peer_link::peer_link(caf::actor_config& cfg, spelling::run_queue* home, node_id peer,
                     node_context_ptr node, peer_context_ptr peers, routing_context_ptr routing)
  : on_worker{cfg, home},
    peer_{peer},
    node_{std::move(node)},
    peers_{std::move(peers)},
    routing_{std::move(routing)} {}

peer_link_actor::behavior_type peer_link::make_behavior() {
  return {
    [this](const link_up& x) {
      was_running_ = peer_ != node_id{};
      notices_.clear();
      node_->log().info("event=peer_up peer=" + std::to_string(x.peer.node.value())
                        + " boot=" + std::to_string(x.peer.boot.value()));
      if (peers_->lost.remove(peer_))
        tell_all(group_peer_up{peer_});
    },
    [this](const link_down& x) {
      const bool is_news = peer_ != node_id{} && peers_->lost.add(peer_);
      if (is_news)
        notices_.clear();
      say(x.claimed, x.reason, "peer_down");
      if (is_news)
        tell_all(group_peer_down{peer_});
    },
    [this](link_gone) {
      if (std::exchange(was_running_, false))
        tell_all(group_peer_down{.peer = peer_, .is_gone = true});
    },
    [this](const link_refused& x) { say(x.claimed, x.reason, "peer_refused"); },
  };
}

template <class Message>
void peer_link::tell_all(const Message& what) {
  // Through the dispatchers, so that it arrives behind the peer's last messages.
  for (const auto& dispatcher : routing_->dispatchers)
    send(dispatcher.actor(), what);
}

void peer_link::say(node_id about, const error& reason, std::string_view event) {
  if (notices_.is_due(about, reason.code, clock().now()))
    node_->log().warning("event=" + std::string{event} + " peer=" + std::to_string(about.value())
                         + " reason=\"" + to_string(reason) + "\"");
}

} // namespace caucus
