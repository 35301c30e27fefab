#include "actors/gateway/gateway.hpp"

#include "actors/gateway/actor_browser.hpp"
#include "actors/gateway/actor_calls.hpp"
#include "actors/gateway/openapi.hpp"
#include "actors/gateway/responses.hpp"

namespace caucus::gateway {

bool serve(const http::exchange_ptr& exchange, actor_finder& finder, const node_context& node) {
  const auto& request = exchange->asked();
  if (request.path.starts_with(actors_root))
    call_actor(exchange, finder, node);
  else if (request.path == kinds_path || request.path.starts_with(std::string{kinds_path} + "/"))
    browse_actors(exchange, finder);
  else if (request.path != "/v1/openapi.json")
    return false;
  else if (request.method == "GET" || request.method == "HEAD")
    exchange->answer(to_response(openapi_document(finder, node.options.cluster)));
  else
    exchange->answer(method_not_allowed("GET, HEAD", "this page takes GET only"));
  return true;
}

} // namespace caucus::gateway
