#include "actors/node/options/access_options.hpp"

#include "actors/outside/address_checks.hpp"
#include "base/feature_level.hpp"
#include "persistence/disk/saved_text.hpp"

#include <algorithm>
#include <charconv>

namespace caucus {

namespace {

bool consists_of(std::string_view text, const char* characters) {
  return !text.empty() && text.find_first_not_of(characters) == text.npos;
}

/// Null if there is no objection.
const char* objection_to_users(const node_options& x) {
  if (x.oidc_issuer.empty())
    return (x.oidc_audience + x.oidc_keys_file + x.oidc_ca + x.oidc_claims).empty()
               && !x.user_listen && x.oidc_roles_claim == node_options{}.oidc_roles_claim
             ? nullptr
             : "the options for end users need --oidc-issuer";
  if (x.oidc_audience.empty())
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
  if ((x.tls_cert.empty() || x.tls_optional) && !x.user_listen)
    return "without TLS, anybody who reaches the node's port is an operator: give end users a port "
           "of their own with --user-listen, or use --tls-cert without --tls-optional";
  if (x.feature_level != 0 && x.feature_level < feature_level::outside_world)
    return "--oidc-issuer needs feature-level 13 or higher";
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
  std::string origin{text};
  if (origin == "*")
    return origin;
  std::transform(origin.begin(), origin.end(), origin.begin(), [](char x) {
    return x >= 'A' && x <= 'Z' ? static_cast<char>(x - 'A' + 'a') : x;
  });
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

result<void> set_allowed_origins(node_options& options, std::string_view text) {
  std::vector<std::string> origins;
  while (!text.empty()) {
    const auto item = text.substr(0, text.find_first_of(", \t\n"));
    text.remove_prefix(std::min(text.size(), item.size() + 1));
    if (trimmed(item).empty())
      continue;
    auto origin = canonical_origin(trimmed(item));
    if (!origin)
      return origin.reason();
    origins.push_back(*std::move(origin));
  }
  options.allow_origins = std::move(origins);
  return {};
}

result<void> check_access_options(const node_options& options) {
  const auto refuse = [](const char* why) { return error{errc::invalid_option, why}; };
  const bool has_tls = !options.tls_cert.empty();
  if (options.tls_key.empty() == has_tls || options.tls_ca.empty() == has_tls)
    return refuse("--tls-cert, --tls-key and --tls-ca are needed together");
  if (!has_tls && options.tls_optional)
    return refuse("--tls-optional needs --tls-cert, --tls-key and --tls-ca: without them there is "
                  "no TLS");
  if (!options.tokens_file.empty() && !has_tls)
    return refuse("--tokens-file needs --tls-cert, --tls-key and --tls-ca: without TLS, anybody "
                  "can connect as a node and needs no token; 'caucus cert' makes the files");
  if (!options.tokens_file.empty() && options.tls_optional)
    return refuse("--tokens-file protects nothing while --tls-optional lets anybody connect as a "
                  "node: finish the switch to TLS first");
  if (const auto* objection = objection_to_users(options))
    return refuse(objection);
  if (!options.destinations_file.empty() && options.feature_level != 0
      && options.feature_level < feature_level::outside_world)
    return refuse("--destinations-file needs feature-level 13 or higher");
  for (const auto& text : options.allow_origins)
    if (const auto origin = canonical_origin(text); !origin)
      return origin.reason();
  return {};
}

} // namespace caucus
