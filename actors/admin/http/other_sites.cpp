#include "actors/admin/http/other_sites.hpp"

#include "base/ascii_case.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace caucus {

namespace {

/// Anybody can point a public name of their own at this node, and then show a page whose requests
/// have that name as both origin and host. True: nobody else can have this name.
bool is_safe_name(std::string_view host, const node_options& node) {
  if (const auto port = host.rfind(':'); port != host.npos && !host.ends_with(']'))
    host = host.substr(0, port);
  if (host.find('.') == host.npos) // Also an IPv6 address.
    return true;
  const auto end = host.substr(host.rfind('.') + 1);
  constexpr std::array<std::string_view, 4> private_ends{"internal", "local", "localhost", "svc"};
  const auto is_end = [&](std::string_view known) { return equal_without_case(end, known); };
  const auto is_host = [&](const auto& member) {
    return equal_without_case(member.second.host, host);
  };
  const bool is_ipv4 = !end.empty() && end.find_first_not_of("0123456789") == end.npos;
  return is_ipv4 || std::any_of(private_ends.begin(), private_ends.end(), is_end)
         || std::any_of(node.members.begin(), node.members.end(), is_host)
         || (node.advertise && equal_without_case(node.advertise->host, host))
         || (node.admin && equal_without_case(node.admin->host, host));
}

/// Whether a browser may have sent it, by a header that no page can leave out.
bool is_perhaps_from_browser(const http::exchange& x) {
  if (x.asked().method != "GET")
    return !x.header("Origin").empty();
  const auto encoding = x.header("Accept-Encoding");
  // Browsers ask for plain bytes only if they ask for a part; wget and Python always do.
  return !encoding.empty() && (encoding != "identity" || !x.header("Range").empty());
}

/// Whether the header `Origin` is there and differs from `Host`.
bool names_other_host(const http::exchange& x) {
  const auto origin = x.header("Origin");
  // As in "https://node1:7101"; a page without an origin says "null".
  const auto scheme = origin.find("://");
  const auto host = scheme == origin.npos ? std::string_view{} : origin.substr(scheme + 3);
  return !origin.empty() && (host.empty() || !equal_without_case(host, x.header("Host")));
}

} // namespace

bool is_from_other_origin(const http::exchange& x) {
  // This header is right even behind a proxy that changes `Host`.
  if (const auto site = x.header("Sec-Fetch-Site"); !site.empty())
    return site != "same-origin" && site != "none";
  return names_other_host(x);
}

bool may_be_dns_rebinding(const http::exchange& x, const node_options& node) {
  // A page's GET to its own origin has no `Origin`. PowerShell calls itself Mozilla as well, but
  // names no language.
  const bool is_browser =
    !x.header("Origin").empty()
    || (x.header("User-Agent").starts_with("Mozilla/") && !x.header("Accept-Language").empty());
  return is_browser && x.header("Sec-Fetch-Site").empty() && !is_safe_name(x.header("Host"), node);
}

std::string why_from_other_site(const http::exchange& x, const node_options& node) {
  const auto site = x.header("Sec-Fetch-Site");
  if (!site.empty() && site != "same-origin" && site != "none")
    return "only this node's own page may ask for this, and the browser says that another site's "
           "did";
  const auto origin = x.header("Origin");
  if (names_other_host(x))
    return "only this node's own page may ask for this, and the request comes from a page of "
           + std::string{origin};
  // Browsers name the site over HTTPS, where a certificate proves the host's name, and to their own
  // machine.
  if (site.empty() && is_perhaps_from_browser(x) && !is_safe_name(x.header("Host"), node))
    return "another site's page can pretend to be at " + std::string{x.header("Host")}
           + ": in a browser, use HTTPS or the node's address in --members; or use the program "
             "'caucus'";
  return {};
}

} // namespace caucus
