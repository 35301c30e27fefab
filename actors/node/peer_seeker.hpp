#pragma once

#include "actors/node/startup/join_requests.hpp"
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

  behavior_type make_behavior() override {
    delayed_send(this, pause_, pulse_tick{});
    return {[this](pulse_tick) {
      seek();
      delayed_send(this, pause_, pulse_tick{});
    }};
  }

  const char* name() const override { return "peer_seeker"; }

private:
  static constexpr std::chrono::seconds pause_min{1};
  static constexpr std::chrono::seconds pause_max{8};

  void seek() {
    const auto is_missing = [](const auto& peer) { return !peer.second.is_connected; };
    if (peers_->hung_up_ns != 0 || std::ranges::none_of(peers_->known.all(), is_missing)) {
      pause_ = pause_min;
      return;
    }
    pause_ = std::min(2 * pause_, pause_max);
    for (const auto& where : node_->options.join_at)
      if (where != peers_->own_address() && !reports_->led.has_begun() && !node_->is_stopping)
        ask_at(where);
  }

  void ask_at(const endpoint& where) {
    const auto& options = node_->options;
    const auto answer =
      ask_to_join(*node_, where,
                  {options.cluster, options.id.value(), peers_->registry->founding().id.value()});
    if (!answer)
      return;
    for (const auto& [id, text] : answer->nodes)
      if (const auto address = parse_endpoint(text);
          address && !peers_->registry->is_connected(node_id{id}))
        send(node_->supervisor, node_place_heard{node_id{id}, *address});
  }

  node_context_ptr node_;
  peer_context_ptr peers_;
  report_context_ptr reports_;
  std::chrono::seconds pause_ = pause_min;
};

} // namespace caucus
