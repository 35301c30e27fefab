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
            peer_context_ptr peers, routing_context_ptr routing);

  peer_link_actor::behavior_type make_behavior() override;
  const char* name() const override { return "peer_link"; }

private:
  /// All of this node's replicas.
  template <class Message>
  void tell_all(const Message& what);
  void say(node_id about, const error& reason, std::string_view event);

  node_id peer_;
  node_context_ptr node_;
  peer_context_ptr peers_;
  routing_context_ptr routing_;
  peer_notices notices_;
  bool was_running_ = false; ///< The peer has connected since it was last found gone.
};

} // namespace caucus
