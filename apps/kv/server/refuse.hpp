#pragma once

#include "apps/kv/protocol/json_text.hpp"
#include "transport/http/exchange.hpp"

namespace kv {

/// Sends an error response in the format of the paths below `/v1`.
inline void refuse(const caucus::http::exchange_ptr& exchange, unsigned status,
                   const std::string& message) {
  caucus::http::response answer{.status = status,
                                .body = to_json_text({{"error", message}}) + '\n'};
  if (status == 503)
    answer.headers.emplace_back("Retry-After", "1");
  if (status == 401)
    answer.headers.emplace_back("WWW-Authenticate", "Bearer");
  exchange->answer(std::move(answer));
}

} // namespace kv
