#include "apps/kv/etcd_flags/shared_flags.hpp"

#include "caucus/options.hpp"

#include <algorithm>

namespace kv::etcd_flags {

namespace {

/// Whether a socket at `wide` also takes the connections to `other`.
bool covers(const caucus::endpoint& wide, const caucus::endpoint& other) {
  const bool is_ipv4 = other.host.find(':') == std::string::npos;
  return wide.port == other.port && wide.port != 0
         && (wide.host == other.host || wide.host == "::" || (wide.host == "0.0.0.0" && is_ipv4));
}

/// etcd 3.5 has some flags of 3.6 with `experimental-` before their names.
std::string stable_or_experimental(const given_flags& flags, const std::string& name) {
  return flags.has(name) ? name : "experimental-" + name;
}

void apply_request_size(const given_flags& flags, store_options& options) {
  constexpr auto headroom = api_settings::request_headroom_bytes;
  constexpr uint64_t frame_overhead = uint64_t{64} << 10;
  const auto bytes = flags.number("max-request-bytes", 1, request_bytes_limit);
  if (!bytes)
    return;
  options.api.request_bytes_max = static_cast<size_t>(*bytes);
  auto& node = options.node;
  node.proposal_bytes_max =
    std::max<uint64_t>(node.proposal_bytes_max, options.api.request_bytes_max + headroom);
  for (auto* limit : {&node.frame_bytes_max, &node.link_queue_bytes_max, &node.inbound_bytes_max})
    *limit = std::max(*limit, node.proposal_bytes_max + frame_overhead);
}

import_options read_import_options(const given_flags& flags) {
  constexpr int64_t bump_max = int64_t{1} << 60;
  const import_options read{.skip_hash_check = flags.is_on("skip-hash-check"),
                            .bump_revision = flags.number("bump-revision", 0, bump_max).value_or(0),
                            .is_offline = flags.is_on("offline")};
  if (read.bump_revision > 0 && !flags.is_on("mark-compacted"))
    flags.refuse("bump-revision", "needs --mark-compacted, so that watchers read the keys again");
  if (read.bump_revision == 0 && flags.is_on("mark-compacted"))
    flags.refuse("mark-compacted", "needs --bump-revision with a number above 0");
  return read;
}

} // namespace

caucus::node_options store_node_defaults() {
  caucus::node_options node;
  node.proposal_bytes_max = api_settings{}.request_bytes_max + api_settings::request_headroom_bytes;
  node.proposal_timeout_ms = 5000;
  return node;
}

void add_listeners(const given_flags& flags, std::string_view name, store_options& options,
                   std::string_view fallback) {
  for (const auto& given : flags.urls(name, fallback)) {
    auto address = given.address;
    if (address.host == "localhost") // As in etcd, which leaves [::1] to a URL of its own.
      address.host = "127.0.0.1";
    if (address.host.empty())
      address.host = "0.0.0.0";
    if (given.is_https && !flags.has("cert-file"))
      flags.refuse(name, "has " + given.text + ", which needs --cert-file and --key-file");
    for (const auto& other : options.listeners)
      if (covers(other.address, address) || covers(address, other.address))
        flags.refuse(name, "has " + given.text + ", but " + other.option + " already uses "
                             + to_string(other.address) + ": remove one, or change its port");
    options.listeners.push_back({.option = "--" + std::string{name},
                                 .address = address,
                                 .is_encrypted = given.is_https,
                                 .is_status_only = name == "listen-metrics-urls"});
  }
}

std::string_view first_certificate_flag(const given_flags& flags) {
  for (const std::string_view name : {"cert-file", "key-file", "trusted-ca-file", "client-crl-file",
                                      "client-cert-allowed-hostname"})
    if (flags.has(name))
      return name;
  return flags.is_on("client-cert-auth") ? "client-cert-auth" : "";
}

void check_tls_versions(const given_flags& flags) {
  for (const auto* name : {"tls-min-version", "tls-max-version"})
    if (flags.has(name) && flags.text(name) != "TLS1.2" && flags.text(name) != "TLS1.3")
      flags.refuse_value(name, "TLS1.2 or TLS1.3");
  if (flags.text("tls-min-version") != "TLS1.3")
    return;
  if (flags.text("tls-max-version") == "TLS1.2")
    flags.refuse("tls-min-version", "is above --tls-max-version");
  if (flags.has("cipher-suites"))
    flags.refuse("cipher-suites", "applies only to TLS 1.2, which --tls-min-version excludes");
}

client_tls_options read_client_tls(const given_flags& flags) {
  check_tls_versions(flags);
  const auto require = [&flags](std::string_view name, const std::string& needed) {
    if (flags.has(name) && !flags.has(needed))
      flags.refuse(name, "needs --" + needed);
  };
  require("cert-file", "key-file");
  for (const auto* name :
       {"key-file", "trusted-ca-file", "cipher-suites", "tls-min-version", "tls-max-version"})
    require(name, "cert-file");
  for (const auto* name : {"client-crl-file", "client-cert-allowed-hostname"})
    require(name, "trusted-ca-file");
  if (flags.is_on("client-cert-auth"))
    require("client-cert-auth", "trusted-ca-file");
  return {.cert_file = flags.text("cert-file"),
          .key_file = flags.text("key-file"),
          .trusted_ca_file = flags.text("trusted-ca-file"),
          .client_cert_auth = flags.is_on("client-cert-auth"),
          .client_crl_file = flags.text("client-crl-file"),
          .client_cert_allowed_hostnames = flags.list("client-cert-allowed-hostname"),
          .cipher_suites = flags.list("cipher-suites"),
          .tls_min_version = flags.text("tls-min-version"),
          .tls_max_version = flags.text("tls-max-version")};
}

void apply_request_flags(const given_flags& flags, store_options& options) {
  constexpr std::chrono::milliseconds progress_period_min{100};
  for (const auto& advertised : flags.urls("advertise-client-urls")) {
    if (advertised.address.host.empty())
      flags.refuse("advertise-client-urls", "has " + advertised.text + ", which names no host");
    options.advertise_client_urls.push_back(advertised.text);
  }
  auto& api = options.api;
  if (const auto count = flags.number("max-txn-ops", 1, transaction_operations_limit))
    api.transaction_operations_max = static_cast<size_t>(*count);
  apply_request_size(flags, options);
  if (const auto seconds = flags.number("auth-token-ttl", 0, INT32_MAX); seconds && *seconds > 0)
    api.token_idle_time = std::chrono::seconds{*seconds};
  if (const auto cost = flags.number("bcrypt-cost", 4, 31))
    api.bcrypt_cost = static_cast<unsigned>(*cost);
  if (const auto count = flags.number(stable_or_experimental(flags, "max-learners"), 0, INT32_MAX))
    api.learners_max = static_cast<size_t>(*count);
  const auto period =
    flags.duration(stable_or_experimental(flags, "watch-progress-notify-interval"));
  if (period && period->count() > 0)
    options.progress_period =
      std::max(progress_period_min, std::chrono::ceil<std::chrono::milliseconds>(*period));
  options.import = read_import_options(flags);
}

} // namespace kv::etcd_flags
