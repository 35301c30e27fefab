#include "actors/node/options/access_options.hpp"

#include "actors/outside/address_checks.hpp"
#include "base/ascii_case.hpp"
#include "base/feature_level.hpp"
#include "base/split_list.hpp"
#include "caucus/port_protection.hpp"
#include "persistence/disk/saved_text.hpp"
#include "transport/tls/certified_host.hpp"

#include <algorithm>
#include <charconv>

namespace caucus {

namespace {

constexpr std::string_view commas_and_blanks = ", \t\n";

bool consists_of(std::string_view text, const char* characters) {
  return !text.empty() && text.find_first_not_of(characters) == text.npos;
}

/// Null if there is no objection.
const char* objection_to_protection(const node_options& x) {
  const bool has_certificate = !x.tls_cert.empty();
  if (x.tls_key.empty() == has_certificate || x.tls_ca.empty() == has_certificate)
    return "--tls-cert, --tls-key and --tls-ca are needed together";
  if (has_certificate && !x.secret_file.empty())
    return "--secret-file replaces --tls-cert, --tls-key and --tls-ca: give either it or them";
  if (x.insecure && (has_certificate || !x.secret_file.empty()))
    return "--insecure turns TLS off: remove it. With --tls-optional, a node that has a secret or "
           "certificates also admits those who have none";
  const bool has_tls = protection_of(x) != port_protection::none;
  if (!x.tls_hosts.empty() && (has_certificate || !has_tls))
    return "--tls-hosts needs --secret-file: it is for the certificate that the node issues itself";
  if (!has_tls && x.tls_optional)
    return "--tls-optional needs --tls-cert or --secret-file: an insecure node has no TLS";
  if (!has_tls && !x.tokens_file.empty())
    return "--tokens-file needs --tls-cert or --secret-file: anybody can connect to an insecure "
           "node as another node, and needs no token";
  return nullptr;
}

/// Null if there is no objection.
const char* objection_to_users(const node_options& x) {
  if (x.oidc_issuer.empty())
    return (x.oidc_audience + x.oidc_keys_file + x.oidc_ca + x.oidc_claims + x.oidc_user_claim)
                 .empty()
               && !x.user_listen && x.oidc_roles_claim == node_options{}.oidc_roles_claim
             ? nullptr
             : "the options for end users need --oidc-issuer";
  if (split_list(x.oidc_audience, ",").empty())
    return "--oidc-issuer needs --oidc-audience, or the provider's tokens for other services would "
           "be valid here";
  if (x.oidc_keys_file.empty() && !outside::is_https_or_loopback(x.oidc_issuer))
    return "--oidc-issuer has to be an HTTPS URL, unless it is on localhost or there is an "
           "--oidc-keys-file";
  if (!x.oidc_ca.empty() && !outside::has_certificates(x.oidc_ca))
    return "--oidc-ca has to name a PEM file that this node can read";
  if (x.user_listen && x.user_listen->port != 0
      && (x.user_listen == x.listen || x.user_listen == x.admin))
    return "--user-listen needs a port of its own";
  if ((is_port_open(x) || protection_of(x) == port_protection::user_secret) && !x.user_listen)
    return "this node's port gives rights to requests without credentials: give end users a port "
           "of their own with --user-listen, or use --secret-file or --tls-cert without "
           "--tls-optional";
  if (x.feature_level == feature_level::oldest && !x.oidc_user_claim.empty()
      && x.oidc_user_claim != "sub")
    return "--oidc-user-claim needs feature-level 15 or higher";
  return nullptr;
}

bool is_origin_host(std::string_view host) {
  if (host.starts_with('[') && host.ends_with(']'))
    return consists_of(host.substr(1, host.size() - 2), "0123456789abcdef:");
  return consists_of(host, "abcdefghijklmnopqrstuvwxyz0123456789-._");
}

} // namespace

result<std::string> canonical_origin(std::string_view text) {
  const auto refuse = [text](const char* why) {
    return error{errc::invalid_option, "--allow-origins has '" + std::string{text} + "': " + why};
  };
  const auto origin = to_lower_case(std::string{text});
  if (origin == "*")
    return origin;
  const auto mark = origin.find("://");
  const auto scheme = origin.substr(0, mark);
  if (mark == origin.npos || !consists_of(scheme, "abcdefghijklmnopqrstuvwxyz0123456789+-."))
    return refuse("expected an origin such as https://shop.example or http://localhost:3000, or *");
  auto host = origin.substr(mark + 3);
  if (host.ends_with('/'))
    host.pop_back();
  if (host.find_first_of("/?#") != host.npos)
    return refuse("an origin has no path");
  if (host.find('*') != host.npos)
    return refuse("* can only stand alone; list each origin");
  uint16_t port = 0;
  if (const auto colon = host.rfind(':'); colon != host.npos && !host.ends_with(']')) {
    const auto* end = host.data() + host.size();
    if (std::from_chars(host.data() + colon + 1, end, port).ptr != end || port == 0)
      return refuse("the port isn't a number from 1 to 65535");
    host.erase(colon);
  }
  if (!is_origin_host(host))
    return refuse("the host isn't a name or an address; write international names as xn--…");
  const bool is_default_port =
    port == 0 || (scheme == "http" && port == 80) || (scheme == "https" && port == 443);
  return scheme + "://" + host + (is_default_port ? "" : ":" + std::to_string(port));
}

result<void> set_tls_hosts(node_options& options, std::string_view text) {
  options.tls_hosts.clear();
  for (const auto& item : split_list(text, commas_and_blanks)) {
    auto host = tls::certified_host::parse(item);
    if (!host)
      return error{errc::invalid_option, "--tls-hosts: " + host.reason().what};
    options.tls_hosts.push_back(std::move(host->name));
  }
  return {};
}

result<void> set_allowed_origins(node_options& options, std::string_view text) {
  std::vector<std::string> origins;
  for (const auto& item : split_list(text, commas_and_blanks)) {
    auto origin = canonical_origin(item);
    if (!origin)
      return origin.reason();
    origins.push_back(*std::move(origin));
  }
  options.allow_origins = std::move(origins);
  return {};
}

result<void> check_access_options(const node_options& options) {
  const auto refuse = [](const char* why) { return error{errc::invalid_option, why}; };
  if (const auto* objection = objection_to_protection(options))
    return refuse(objection);
  if (const auto* objection = objection_to_users(options))
    return refuse(objection);
  for (const auto& text : options.allow_origins)
    if (const auto origin = canonical_origin(text); !origin)
      return origin.reason();
  return {};
}

} // namespace caucus
