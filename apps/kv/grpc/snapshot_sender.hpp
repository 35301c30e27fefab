#pragma once

#include "apps/kv/answer_origin.hpp"
#include "apps/kv/background_worker.hpp"
#include "apps/kv/protocol/call.hpp"
#include "apps/kv/state_copy.hpp"

namespace kv {

/// Sends an etcd snapshot of the state as the response to a call, as fast as the client reads it.
/// Call this on the worker's thread. The work continues there in short turns, so a slow client
/// doesn't hold up the worker. The call is refused if this process is sending too many snapshots.
void send_snapshot(const rpc::call_ptr& call, const answer_origin& origin, const state_copy& state,
                   std::shared_ptr<background_worker> worker);

} // namespace kv
