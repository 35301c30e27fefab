#pragma once

#include "actors/peers/peer_context.hpp"
#include "actors/routing/routing_context.hpp"
#include "actors/workers/on_worker.hpp"

#include <map>

namespace caucus {

/// Gathers what the groups have for each peer and hands it over as one frame: under load many
/// groups' messages share it. Its flush comes behind everything queued, so an idle system waits for
/// nothing.
class transport_hub final : public on_worker<transport_actor::base>,
                            public direct_receiver<transport_send_all> {
public:
  transport_hub(caf::actor_config& cfg, spelling::run_queue* home, node_context_ptr node,
                peer_context_ptr peers, routing_context_ptr routing);

  transport_actor::behavior_type make_behavior() override;
  const char* name() const override { return "transport"; }
  [[nodiscard]] bool try_claim_for(const transport_send_all&) override { return try_claim(); }
  void handle_claimed(transport_send_all& turn) noexcept override {
    run_claimed([&] { on_send_all(turn); });
  }
  /// Takes all that was waiting when the turn began. With a turn as short as one replica's it would
  /// fall further behind in each pass through the worker's queue, and the node would count ticks
  /// while its messages wait.
  resume_result resume(spelling::run_queue* host, size_t messages) override;

private:
  void on_send_all(transport_send_all& turn);
  void arm();
  void flush();

  node_context_ptr node_;
  peer_context_ptr peers_;
  routing_context_ptr routing_;
  std::map<node_id, std::vector<transport::routed_message>> waiting_;
  std::vector<group_id> senders_; ///< Kept by `flush` for its capacity.
  bool is_armed_ = false;
};

} // namespace caucus
