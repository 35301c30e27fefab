#pragma once

#include "transport/http/exchange.hpp"

#include <caf/actor_system.hpp>
#include <caucus/messages.hpp>

namespace kv {

/// `/v1/snapshot`, which `caucus-kv backup` uses to download a snapshot:
///
///     POST /v1/snapshot                takes a snapshot on this node: {"index":7,"detail":"…"}
///     GET  /v1/snapshot/INDEX/OFFSET   returns the next bytes of its file, or none at the end
class snapshot_api {
public:
  snapshot_api(caf::actor_system& system, const caucus::group_actor& group);
  ~snapshot_api();
  snapshot_api(const snapshot_api&) = delete;
  snapshot_api& operator=(const snapshot_api&) = delete;

  /// @returns false, without touching the exchange, if the path isn't part of this API.
  bool serve(const caucus::http::exchange_ptr& exchange) const;

private:
  caf::actor forwarder_;
};

} // namespace kv
