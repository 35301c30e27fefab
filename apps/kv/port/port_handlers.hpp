#pragma once

#include "apps/kv/protocol/call.hpp"
#include "transport/http/exchange.hpp"

namespace kv::port {

/// The handlers run on the ports' threads, so they must not block.
struct port_handlers {
  rpc::call_handler on_call;
  caucus::http::request_handler on_request;
  /// Gets the requests of the listeners that have `is_status_only`.
  caucus::http::request_handler on_status_request;
};

} // namespace kv::port
