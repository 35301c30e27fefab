#include "actors/node/access/visitor_check.hpp"

#include "actors/gateway/paths.hpp"
#include "actors/gateway/visitors.hpp"
#include "transport/http/channel.hpp"

namespace caucus {

page_access visitor_check::access_to(std::string_view path) const {
  if (gateway::is_for_callers(path))
    return authenticator && path != gateway::openapi_path ? page_access::everybody
                                                          : page_access::operators;
  const auto access = access_to_page ? access_to_page(path) : page_access::operators;
  return access == page_access::users && !authenticator ? page_access::operators : access;
}

visitor_check::verdict visitor_check::judge(std::string_view path, std::string_view token,
                                            key_fetch fetch) const {
  static const auto anonymous = std::make_shared<const users::session>();
  const auto access = access_to(path);
  if (access == page_access::operators)
    return gateway::failure{403, "forbidden", "this path isn't open to users"};
  const bool is_open_page = access == page_access::everybody && !gateway::is_for_callers(path);
  const auto found =
    token.empty() ? anonymous : authenticator->authenticate(token, node->wall_clock_ms());
  const bool lacks_key = !found && found.reason().code == errc::not_found && fetcher;
  if (lacks_key && fetch == key_fetch::untried)
    return needs_keys{};
  // An outdated cookie must not hide the page on which its user signs in again.
  if (is_open_page && (!found || token.empty()))
    return anonymous;
  if (lacks_key && fetch == key_fetch::failed)
    return gateway::failure{503, "keys_unavailable",
                            "this node doesn't know the token's key, and can't fetch it now"};
  if (!found)
    return gateway::failure{401, "unauthenticated", found.reason().what};
  if (token.empty() && access == page_access::users)
    return gateway::sign_in_needed();
  if (!authenticator->admit_request((*found)->user, node->lasting_ns()))
    return gateway::failure{429, "rate_limited", "too many requests; try again in a second"};
  return *found;
}

bool visitor_check::await_keys(const http::exchange_ptr& request,
                               std::function<void(key_fetch)> then) const {
  constexpr size_t header_bytes_max = 16384;
  const auto served = std::dynamic_pointer_cast<http::served_exchange>(request);
  return served
         && fetcher->await_keys(node->lasting_ns(), header_bytes_max + request->asked().body.size(),
                                [served, then = std::move(then)](bool has_answered) {
                                  served->resume([then, has_answered] {
                                    then(has_answered ? key_fetch::done : key_fetch::failed);
                                  });
                                });
}

} // namespace caucus
