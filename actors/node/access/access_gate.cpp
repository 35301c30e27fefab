#include "actors/node/access/access_gate.hpp"

#include "actors/admin/http/cross_site.hpp"
#include "actors/admin/http/json_responses.hpp"
#include "actors/gateway/actor_calls.hpp"
#include "actors/gateway/paths.hpp"
#include "actors/gateway/responses.hpp"
#include "actors/node/options/access_options.hpp"
#include "actors/users/token_cookie.hpp"
#include "caucus/port_policy.hpp"
#include "transport/http/channel.hpp"
#include "transport/http/media_type.hpp"

#include <algorithm>

namespace caucus {

namespace {

constexpr auto token_cookie = "caucus_token";

/// The routers match the same undecoded bytes, and none of them resolves `..`.
access_role role_needed_for(std::string_view path) {
  if (path == "/livez" || path == "/readyz")
    return access_role::anonymous;
  if (gateway::is_for_callers(path))
    return access_role::caller;
  return access_role::full;
}

bool is_preflight(const http::exchange& x) {
  return x.asked().method == "OPTIONS" && !x.header("Access-Control-Request-Method").empty();
}

http::response access_refusal(unsigned status, const char* code, const std::string& message) {
  auto answer = json_response(gateway::failure{status, code, message}.to_json() + '\n');
  answer.status = status;
  return answer;
}

/// People read the pages outside `/v1`, so those get plain text.
http::response missing_credentials(const http::request& request, const std::string& message) {
  if (request.path.starts_with("/v1/"))
    return access_refusal(403, "identity_mismatch", message);
  return {.status = 403,
          .type = "text/plain; charset=utf-8",
          .body = message + (request.path == "/" ? "\n'caucus console' opens this page.\n" : "\n")};
}

void allow_origin(std::string_view origin, admitted_exchange::header_list& headers) {
  headers.emplace_back("Access-Control-Allow-Origin", origin);
  if (origin != "*")
    headers.emplace_back("Access-Control-Allow-Credentials", "true");
  headers.emplace_back("Access-Control-Expose-Headers", "Idempotent-Replayed, Retry-After");
}

/// Explains why a browser may have sent no cookie with a subscription. Otherwise empty.
std::string cookie_hint(const http::exchange& x) {
  return gateway::is_subscription(x) && x.header("Sec-Fetch-Site") == "cross-site"
           ? "; the cookie caucus_token needs a page and a node that share a parent domain"
           : "";
}

http::response preflight_answer() {
  return {.type = "",
          .headers = {{"Access-Control-Allow-Methods", "GET, HEAD, POST"},
                      {"Access-Control-Allow-Headers",
                       "Authorization, Content-Type, Idempotency-Key, Last-Event-ID, Prefer"},
                      {"Access-Control-Max-Age", "600"}}};
}

} // namespace

struct access_gate::verdict {
  access_role needed = access_role::full;
  access_role role = access_role::anonymous;
  bool is_cross_origin = false; ///< A page of an allowed origin has sent the request.
  /// Only `*` allows that origin. Browsers add cookies, passwords and certificates by themselves,
  /// whichever page asks, so these don't count then.
  bool is_bearer_only = false;
  bool has_token = false; ///< Valid or not.
  bool is_user_port = false;
  bool is_admin_port = false;
  admitted_exchange::terms terms{};
};

access_gate::access_gate(node_options options, std::shared_ptr<token_store> tokens,
                         visitor_check visitors)
  : options_{std::move(options)}, tokens_{std::move(tokens)}, visitors_{std::move(visitors)} {
  for (auto& origin : options_.allow_origins)
    if (auto canonical = canonical_origin(origin))
      origin = *std::move(canonical);
}

http::request_handler access_gate::guard(http::request_handler serve, port where) const {
  const arrival how{where, std::make_shared<const http::request_handler>(std::move(serve))};
  return [self = shared_from_this(), how](const http::exchange_ptr& x) { self->pass_on(x, how); };
}

void access_gate::pass_on(const http::exchange_ptr& x, const arrival& how) const {
  auto admitted = admit(x, how);
  if (!admitted)
    return;
  const auto& policy = options_.port_policy;
  if (!policy)
    return (*how.serve)(std::move(admitted));
  const auto served = std::dynamic_pointer_cast<http::served_exchange>(x);
  const std::function<void()> proceed = [serve = how.serve, admitted] { (*serve)(admitted); };
  policy->admit_request(admitted, served ? served->certificate() : nullptr,
                        [served, proceed] { served ? served->resume(proceed) : proceed(); });
}

http::refusal_formatter access_gate::refusal_formatter() const {
  return std::bind_front(&access_gate::format_refusal, shared_from_this());
}

void access_gate::format_refusal(const http::refused_request& request,
                                 http::response& refusal) const {
  if (!gateway::is_for_callers(request.path))
    return;
  const auto code = refusal.status == 503   ? errc::proposal_dropped
                    : refusal.status == 400 ? errc::malformed
                                            : errc::proposal_too_large;
  refusal = gateway::to_response(gateway::failure{refusal.status, std::string{to_string(code)},
                                                  refusal.body.substr(0, refusal.body.find('\n'))});
  if (options_.allow_origins.empty())
    return;
  refusal.headers.emplace_back("Vary", "Origin");
  if (lists(request.origin))
    allow_origin(request.origin, refusal.headers);
  // The origin may lie beyond the limit for headers, and the refusal tells a page no secret.
  else if (request.origin.empty() || lists("*"))
    allow_origin("*", refusal.headers);
}

http::exchange_ptr access_gate::admit(const http::exchange_ptr& x, const arrival& how) const {
  verdict found{.needed = role_needed_for(x->asked().path),
                .is_user_port = how.where == port::users,
                .is_admin_port = how.where == port::admin};
  const auto answer = [&](http::response told) {
    told.headers.insert(told.headers.end(), found.terms.headers.begin(), found.terms.headers.end());
    x->answer(std::move(told));
    return nullptr;
  };
  if (found.needed == access_role::caller && !check_origin(*x, found))
    return answer(access_refusal(403, "origin_not_allowed",
                                 "this request comes from a web page whose origin isn't in the "
                                 "node's option allow-origins"));
  // A preflight never has credentials. Without TLS it fails, so that the token isn't sent after it.
  if (found.is_cross_origin && is_preflight(*x) && !lacks_encryption(*x))
    return answer(preflight_answer());
  if (!found.is_user_port)
    authenticate(*x, found);
  if (options_.tls_optional)
    report_plain_request(*x, found);
  if (found.needed != access_role::anonymous && !lacks_encryption(*x)) {
    // A user's token counts even beside other credentials, so that a backend can act for its user.
    const auto token = find_user_token(*x, found);
    const bool has_wrong_token = found.has_token && found.needed == access_role::caller;
    if (!token.empty() || found.is_user_port
        || (found.role < found.needed && !has_wrong_token
            && visitors_.access_to(x->asked().path) != page_access::operators))
      return admit_visitor(x, token, found, how);
  }
  if (found.role < found.needed)
    return answer(refusal_for(*x, found));
  auto& terms = found.terms;
  if (found.needed == access_role::anonymous && found.role != access_role::full)
    terms.refusal = x->asked().refusal.empty() ? "no operator's token" : x->asked().refusal;
  terms.set_role(found.role, *x, !found.is_bearer_only);
  if (!terms.caller && !terms.tokens && terms.headers.empty()
      && terms.refusal == x->asked().refusal)
    return x;
  return std::make_shared<admitted_exchange>(x, std::move(terms));
}

std::string access_gate::find_user_token(const http::exchange& x, const verdict& found) const {
  if (!visitors_.authenticator)
    return {};
  const auto& request = x.asked();
  std::string token{http::bearer_token(x.header("Authorization"))};
  // Browsers add a cookie to the requests of other sites too, so it only allows reading.
  if (token.empty() && !found.is_bearer_only
      && (request.method == "GET" || request.method == "HEAD")
      && (found.needed == access_role::caller
            ? gateway::is_subscription(x)
            : visitors_.access_to(request.path) != page_access::operators))
    token = users::token_in_cookies(x.header("Cookie"));
  if (found.is_user_port)
    return token;
  if (!tokens_)
    return found.role == access_role::anonymous || users::has_token_shape(token) ? token : "";
  const auto role =
    tokens_->role_of(found.has_token ? found.terms.token : http::digest_of_token(token));
  return users::has_token_shape(token) && role == access_role::anonymous ? token : "";
}

http::exchange_ptr access_gate::admit_visitor(const http::exchange_ptr& x, std::string_view token,
                                              verdict& found, const arrival& how) const {
  using key_fetch = visitor_check::key_fetch;
  auto judged = visitors_.judge(x->asked().path, token, how.fetch);
  if (std::holds_alternative<visitor_check::needs_keys>(judged)) {
    if (how.serve && visitors_.await_keys(x, [self = shared_from_this(), x, how](key_fetch fetch) {
          self->pass_on(x, {how.where, how.serve, fetch});
        }))
      return nullptr;
    judged = visitors_.judge(x->asked().path, token, key_fetch::failed);
  }
  auto& terms = found.terms;
  terms.tokens = nullptr;
  terms.needed = found.needed;
  if (const auto* failed = std::get_if<gateway::failure>(&judged)) {
    admitted_exchange refused{x, std::move(terms)};
    gateway::refuse_call(refused, *failed);
    return nullptr;
  }
  terms.visitor = std::get<users::session_ptr>(std::move(judged));
  if (terms.visitor->user.is_signed_in())
    terms.clocks = visitors_.node->environment;
  // Otherwise a proxy could cache a page that a cookie has opened.
  if (terms.visitor->user.is_signed_in() && found.needed != access_role::caller)
    terms.headers.emplace_back("Cache-Control", "private");
  return std::make_shared<admitted_exchange>(x, std::move(terms));
}

bool access_gate::lacks_encryption(const http::exchange& x) const {
  return protection_ != port_protection::user_secret && !x.asked().refusal.empty()
         && http::channel_of(x) == http::channel::plain;
}

access_role access_gate::role_of_stranger(const http::exchange& x, port where) const {
  const bool is_metrics = x.asked().path == "/metrics";
  if (where == port::admin) {
    const bool is_open = options_.tls_optional || protection_ == port_protection::none;
    return is_metrics || (is_open && !tokens_) ? access_role::full : access_role::anonymous;
  }
  // The transport refuses nothing on a port that has no TLS, or doesn't require it yet.
  if (x.asked().refusal.empty() && http::channel_of(x) == http::channel::plain)
    return !tokens_ || options_.tls_optional ? access_role::full : access_role::anonymous;
  if (protection_ == port_protection::user_secret && !tokens_) // The port is on loopback.
    return is_metrics ? access_role::full : access_role::caller;
  return access_role::anonymous;
}

void access_gate::report_plain_request(const http::exchange& x, const verdict& found) const {
  constexpr std::chrono::nanoseconds pause = std::chrono::minutes{1};
  const auto& path = x.asked().path;
  if (!visitors_.node || found.needed == access_role::anonymous || found.role != access_role::full
      || http::channel_of(x) != http::channel::plain
      || (found.is_admin_port && (found.has_token || path == "/metrics")))
    return;
  const auto now = visitors_.node->lasting_ns();
  if (auto due = next_plain_report_ns_.load();
      now >= due && next_plain_report_ns_.compare_exchange_strong(due, now + pause.count()))
    visitors_.node->log().warning(
      std::string{R"(event=tls reason=")"}
      + (found.needed == access_role::caller ? "a caller of actors" : "an operator's HTTP client")
      + " is connected without TLS, which tls-optional allows\"");
}

void access_gate::authenticate(const http::exchange& x, verdict& into) const {
  const auto channel = http::channel_of(x);
  into.role = role_of_stranger(x, into.is_admin_port ? port::admin : port::node);
  if (channel != http::channel::plain && !into.is_bearer_only) {
    if (x.asked().refusal.empty())
      into.role = access_role::full;
    else if (channel == http::channel::caller_certificate)
      into.role = std::max(into.role, access_role::caller);
  }
  if (!tokens_ || into.role >= std::max(into.needed, access_role::caller) || lacks_encryption(x))
    return;
  const auto authorization = x.header("Authorization");
  std::string token{http::bearer_token(authorization)};
  if (token.empty() && !into.is_bearer_only && gateway::is_subscription(x))
    token = http::cookie_value(x.header("Cookie"), token_cookie);
  if (token.empty() && !into.is_bearer_only)
    token = http::basic_password(authorization);
  if (token.empty())
    return;
  into.has_token = true;
  into.terms.tokens = tokens_;
  into.terms.token = http::digest_of_token(token);
  into.terms.needed = into.needed;
  into.role = std::max(into.role, tokens_->role_of(into.terms.token));
}

bool access_gate::check_origin(const http::exchange& x, verdict& into) const {
  auto& headers = into.terms.headers;
  if (!options_.allow_origins.empty())
    headers.emplace_back("Vary", "Origin");
  const auto origin = x.header("Origin");
  const bool is_listed = !origin.empty() && origin != "*" && lists(origin);
  if (!is_listed && !is_from_other_origin(x)) {
    // Where TLS or a token is needed, a page gains nothing by pointing its own name at the node.
    const bool is_open = (!tokens_ || options_.tls_optional) && !into.is_user_port
                         && http::channel_of(x) == http::channel::plain;
    return !is_open || !may_be_dns_rebinding(x, options_) || lists("*")
           || lists("http://" + std::string{x.header("Host")});
  }
  if (!is_listed && !lists("*"))
    return false;
  into.is_cross_origin = true;
  into.is_bearer_only = !is_listed;
  allow_origin(is_listed ? origin : "*", headers);
  return true;
}

bool access_gate::lists(std::string_view origin) const {
  return std::ranges::contains(options_.allow_origins, origin);
}

http::response access_gate::refusal_for(const http::exchange& x, const verdict& found) const {
  const auto& request = x.asked();
  if (!tokens_ && found.is_admin_port)
    return missing_credentials(request,
                               "the admin port serves only /livez, /readyz and /metrics without a "
                               "token: give the node a tokens-file, or use the node's own port");
  if (!tokens_ && protection_ == port_protection::user_secret
      && http::channel_of(x) != http::channel::caller_certificate)
    return missing_credentials(request,
                               "this path needs the node's secret: use the tool 'caucus' as the "
                               "user who runs the node, or give it that user's secret-file");
  if (found.role == access_role::caller)
    return access_refusal(403, "forbidden",
                          "the role caller reaches only /v1/actors/, /v1/search/, "
                          "/v1/subscriptions and /v1/openapi.json; this "
                          "path needs a client's certificate or an operator's token");
  const std::string only_bearer =
    "a page whose origin isn't listed by name in allow-origins needs a token in the header "
    "'Authorization: Bearer TOKEN'";
  if (!tokens_ && found.is_bearer_only)
    return access_refusal(403, "origin_not_allowed", only_bearer);
  if (!tokens_)
    return missing_credentials(request, request.refusal);
  if (lacks_encryption(x))
    return access_refusal(403, "identity_mismatch",
                          "this port takes only encrypted connections: use HTTPS with a token. The "
                          "tool needs --tls-ca for that, or the cluster's secret-file");
  auto answer = access_refusal(
    401, "unauthenticated",
    found.has_token ? "this node's tokens-file doesn't have the token"
    : found.is_bearer_only
      ? only_bearer
      : "a token is needed, in the header 'Authorization: Bearer TOKEN'"
          + (request.refusal.empty() ? "" : ", or a valid certificate (" + request.refusal + ")")
          + cookie_hint(x));
  answer.headers.emplace_back("WWW-Authenticate",
                              found.has_token ? R"(Bearer realm="caucus", error="invalid_token")"
                                              : R"(Bearer realm="caucus")");
  // This makes a browser ask for a password, which the users of an application mustn't see.
  if (found.needed == access_role::full)
    answer.headers.emplace_back("WWW-Authenticate", R"(Basic realm="caucus")");
  return answer;
}

} // namespace caucus
