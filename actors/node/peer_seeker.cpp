#include "actors/node/peer_seeker.hpp"

#include "actors/node/startup/join_requests.hpp"

namespace caucus {

peer_seeker::behavior_type peer_seeker::make_behavior() {
  delayed_send(this, pause_, pulse_tick{});
  return {[this](pulse_tick) {
    seek();
    delayed_send(this, pause_, pulse_tick{});
  }};
}

void peer_seeker::seek() {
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

void peer_seeker::ask_at(const endpoint& where) {
  const auto& options = node_->options;
  const auto answer = ask_to_join(
    *node_, where, {options.cluster, options.id.value(), peers_->registry->founding().id.value()});
  if (!answer)
    return;
  for (const auto& [id, text] : answer->nodes)
    if (const auto address = parse_endpoint(text);
        address && !peers_->registry->is_connected(node_id{id}))
      send(node_->supervisor, node_place_heard{node_id{id}, *address});
}

} // namespace caucus
