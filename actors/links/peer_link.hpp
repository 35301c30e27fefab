#pragma once

#include "actors/links/peer_notices.hpp"
#include "actors/peers/peer_context.hpp"
#include "actors/routing/routing_context.hpp"
#include "actors/workers/on_worker.hpp"

namespace caucus {

/// One peer, as the actors see it: the connection itself lives on the transport's thread. Tells the
/// groups when the peer is lost and people when it comes, goes or is refused. The one of node 0
/// stands for all who are no peers.
class peer_link final : public on_worker<peer_link_actor::base> {
public:
  peer_link(caf::actor_config& cfg, spelling::run_queue* home, node_id peer, node_context_ptr node,
            peer_context_ptr peers, routing_context_ptr routing)
    : on_worker{cfg, home},
      peer_{peer},
      node_{std::move(node)},
      peers_{std::move(peers)},
      routing_{std::move(routing)} {}

  behavior_type make_behavior() override {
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

  const char* name() const override { return "peer_link"; }

private:
  /// All of this node's replicas.
  template <class Message>
  void tell_all(const Message& what) {
    // Through the dispatchers, so that it arrives behind the peer's last messages.
    for (const auto& dispatcher : routing_->dispatchers)
      send(dispatcher.actor(), what);
  }

  void say(node_id about, const error& reason, std::string_view event) {
    if (notices_.is_due(about, reason.code, clock().now()))
      node_->log().warning("event=" + std::string{event} + " peer=" + std::to_string(about.value())
                           + " reason=\"" + to_string(reason) + "\"");
  }

  node_id peer_;
  node_context_ptr node_;
  peer_context_ptr peers_;
  routing_context_ptr routing_;
  peer_notices notices_;
  bool was_running_ = false; ///< The peer has connected since it was last found gone.
};

} // namespace caucus
