#pragma once

#include "actors/peers/peer_context.hpp"
#include "actors/reports/report_context.hpp"
#include "actors/workers/on_worker.hpp"

namespace caucus {

/// While a peer isn't connected, asks the nodes at the addresses of `--join-at` where it is. Nodes
/// that have all moved at once find each other in no other way. Has its own thread, since it
/// blocks.
class peer_seeker final : public on_worker<pulse_actor::base> {
public:
  peer_seeker(caf::actor_config& config, spelling::run_queue* home, node_context_ptr node,
              peer_context_ptr peers, report_context_ptr reports)
    : on_worker{config, home},
      node_{std::move(node)},
      peers_{std::move(peers)},
      reports_{std::move(reports)} {}

  behavior_type make_behavior() override;
  const char* name() const override { return "peer_seeker"; }

private:
  static constexpr std::chrono::seconds pause_min{1};
  static constexpr std::chrono::seconds pause_max{8};

  void seek();
  void ask_at(const endpoint& where);

  node_context_ptr node_;
  peer_context_ptr peers_;
  report_context_ptr reports_;
  std::chrono::seconds pause_ = pause_min;
};

} // namespace caucus
