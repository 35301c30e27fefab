#pragma once

#include "actors/admin/peers/peer_page_client.hpp"

#include <functional>
#include <map>
#include <string>

namespace caucus {

/// For each peer, the body of its response or the error.
using peer_answers = std::map<node_id, result<std::string>>;

/// How long the console's routes wait for a peer before they report it as unknown.
inline constexpr std::chrono::milliseconds peer_poll_timeout{1500};

/// Requests one page from all known peers at once. Calls `done` once, when each has answered,
/// failed or timed out. That may be on any thread and before this returns, so `done` must not wait.
void poll_peers(const peer_context& peers, peer_page_client& pages, const std::string& path,
                std::function<void(const peer_answers&)> done);

} // namespace caucus
