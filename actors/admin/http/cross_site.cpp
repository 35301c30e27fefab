#include "actors/admin/http/cross_site.hpp"

#include "base/ascii_case.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace caucus {

namespace {

/// Returns whether an attacker can't control this host name. An attacker can point a public name at
/// this node (DNS rebinding), and then serve a page whose requests have that name as both origin
/// and host.
bool is_safe_name(std::string_view host, const node_options& node) {
  if (const auto port = host.rfind(':'); port != host.npos && !host.ends_with(']'))
    host = host.substr(0, port);
  if (host.find('.') == host.npos) // A name without a dot, or an IPv6 address.
    return true;
  const auto last_label = host.substr(host.rfind('.') + 1);
  constexpr std::array<std::string_view, 4> private_domains{"internal", "local", "localhost",
                                                            "svc"};
  const auto is_last_label = [&](std::string_view known) {
    return equal_without_case(last_label, known);
  };
  const auto is_host = [&](const auto& member) {
    return equal_without_case(member.second.host, host);
  };
  const bool is_ipv4 =
    !last_label.empty() && last_label.find_first_not_of("0123456789") == last_label.npos;
  return is_ipv4 || std::any_of(private_domains.begin(), private_domains.end(), is_last_label)
         || std::any_of(node.members.begin(), node.members.end(), is_host)
         || (node.advertise && equal_without_case(node.advertise->host, host))
         || (node.admin && equal_without_case(node.admin->host, host));
}

/// Returns whether a browser may have sent the request, judging by headers that a page can't
/// suppress.
bool is_perhaps_from_browser(const http::exchange& exchange) {
  if (exchange.asked().method != "GET")
    return !exchange.header("Origin").empty();
  const auto encoding = exchange.header("Accept-Encoding");
  // Browsers ask for the identity encoding only in range requests, whereas wget and Python always
  // do.
  return !encoding.empty() && (encoding != "identity" || !exchange.header("Range").empty());
}

/// Returns whether the `Origin` header is present and differs from `Host`.
bool names_other_host(const http::exchange& exchange) {
  const auto origin = exchange.header("Origin");
  // An origin looks like "https://node1:7101". A page without one sends "null".
  const auto scheme = origin.find("://");
  const auto host = scheme == origin.npos ? std::string_view{} : origin.substr(scheme + 3);
  return !origin.empty() && (host.empty() || !equal_without_case(host, exchange.header("Host")));
}

} // namespace

bool is_from_other_origin(const http::exchange& exchange) {
  // Unlike comparing `Origin` with `Host`, this also works behind a proxy that rewrites `Host`.
  if (const auto site = exchange.header("Sec-Fetch-Site"); !site.empty())
    return site != "same-origin" && site != "none";
  return names_other_host(exchange);
}

bool may_be_dns_rebinding(const http::exchange& exchange, const node_options& node) {
  // A same-origin GET has no `Origin` header, so the user agent counts too. PowerShell also calls
  // itself Mozilla, but sends no `Accept-Language`.
  const bool is_browser = !exchange.header("Origin").empty()
                          || (exchange.header("User-Agent").starts_with("Mozilla/")
                              && !exchange.header("Accept-Language").empty());
  return is_browser && exchange.header("Sec-Fetch-Site").empty()
         && !is_safe_name(exchange.header("Host"), node);
}

std::string cross_site_refusal(const http::exchange& exchange, const node_options& node) {
  const auto site = exchange.header("Sec-Fetch-Site");
  if (!site.empty() && site != "same-origin" && site != "none")
    return "only this node's own page may ask for this, and the browser says that another site's "
           "did";
  const auto origin = exchange.header("Origin");
  if (names_other_host(exchange))
    return "only this node's own page may ask for this, and the request comes from a page of "
           + std::string{origin};
  // Browsers send `Sec-Fetch-Site` only over HTTPS, where the certificate proves the host name, and
  // to localhost. Without it, the host name has to be safe.
  if (site.empty() && is_perhaps_from_browser(exchange)
      && !is_safe_name(exchange.header("Host"), node))
    return "another site's page can pretend to be at " + std::string{exchange.header("Host")}
           + ": in a browser, use HTTPS or the node's address in --members; or use the program "
             "'caucus'";
  return {};
}

} // namespace caucus
