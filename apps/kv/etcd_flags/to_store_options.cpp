#include "apps/kv/etcd_flags/to_store_options.hpp"

#include "apps/kv/etcd_flags/config_file.hpp"
#include "apps/kv/etcd_flags/flag_table.hpp"
#include "apps/kv/etcd_flags/peer_flags.hpp"
#include "apps/kv/etcd_flags/shared_flags.hpp"
#include "apps/serving/whole_number.hpp"
#include "base/ascii_case.hpp"

#include <algorithm>

namespace kv::etcd_flags {

namespace {

constexpr std::string_view default_client_url = "http://localhost:2379";
constexpr std::chrono::milliseconds hundred_years = std::chrono::hours{100 * 365 * 24};

void check_unused_flags(given_flags& flags) {
  if (flags.has(client_allowed_names_key))
    flags.refuse(client_allowed_names_key, "isn't supported for clients: use allowed-hostname");
  for (const auto& [name, value] : flags.all()) {
    const auto* known = find_flag(name);
    if (known == nullptr || known->how == treatment::used)
      continue;
    const auto text = !known->is_switch ? value.text : flags.is_on(name) ? "true" : "false";
    if (text == known->harmless_value)
      continue;
    if (known->how == treatment::refused)
      flags.refuse(name, "isn't supported: " + std::string{known->reason});
    flags.warn_about(name, "is ignored: " + std::string{known->reason});
  }
}

void apply_client_ports(given_flags& flags, store_options& options) {
  add_listeners(flags, "listen-client-urls", options, default_client_url);
  add_listeners(flags, "listen-client-http-urls", options);
  add_listeners(flags, "listen-metrics-urls", options);
  if (!flags.has("listen-client-urls") && !flags.has("advertise-client-urls"))
    options.advertise_client_urls = {std::string{default_client_url}};
  check_tls_versions(flags);
  const auto certificate_flag = first_certificate_flag(flags);
  for (const auto& listener : options.listeners) {
    if (listener.is_encrypted)
      options.tls = read_client_tls(flags);
    else if (!listener.is_status_only && !certificate_flag.empty())
      flags.warn_about(certificate_flag, "has no effect on http://" + to_string(listener.address)
                                           + ", where clients need no TLS and no certificate");
  }
}

void apply_timing(const given_flags& flags, caucus::node_options& node) {
  constexpr int64_t election_ms_max = 50'000;
  constexpr int64_t election_ticks_max = 1000;
  const auto heartbeat_ms =
    flags.number("heartbeat-interval", 1, election_ms_max / 5).value_or(100);
  const auto election_ms = flags.number("election-timeout", 5, election_ms_max).value_or(1000);
  if (election_ms < 5 * heartbeat_ms)
    flags.refuse("election-timeout", "is " + std::to_string(election_ms)
                                       + " ms; it must be at least 5 times --heartbeat-interval, "
                                       + std::to_string(heartbeat_ms) + " ms");
  const auto tick_ms =
    std::max(heartbeat_ms, (election_ms + election_ticks_max - 1) / election_ticks_max);
  node.tick_ms = static_cast<uint64_t>(tick_ms);
  node.heartbeat_ticks = 1;
  node.election_ticks = static_cast<uint64_t>(election_ms / tick_ms);
}

void apply_space_and_history(const given_flags& flags, store_options& options) {
  constexpr uint64_t unlimited_bytes = uint64_t{1} << 50;
  auto& limits = options.limits.emplace();
  if (const auto quota = flags.number("quota-backend-bytes", INT64_MIN, INT64_MAX).value_or(0))
    limits.bytes_max =
      quota < 0 ? unlimited_bytes : std::min(static_cast<uint64_t>(quota), unlimited_bytes);
  limits.history_bytes_max = store_limits::within_quota;
  limits.history_ms = hundred_years.count();
  options.history_revisions = 0;
  const auto mode = flags.text("auto-compaction-mode", "periodic");
  if (mode != "periodic" && mode != "revision")
    flags.refuse_value("auto-compaction-mode", "periodic or revision");
  const auto retention = flags.text("auto-compaction-retention", "0");
  const auto count = serving::parse_whole_number<int64_t>(retention);
  if (mode == "revision") {
    if (!count || *count < 0)
      flags.refuse_value("auto-compaction-retention",
                         "a number of revisions, because --auto-compaction-mode is revision");
    options.history_revisions = count;
    return;
  }
  const auto period = parse_duration(count ? retention + 'h' : retention);
  if (!period)
    flags.refuse_value("auto-compaction-retention",
                       "a number of hours, or a duration such as 30m, below 285 years");
  if (period->count() > 0)
    limits.history_ms =
      std::min(hundred_years, std::chrono::ceil<std::chrono::milliseconds>(*period)).count();
}

caucus::log_level read_log_level(const given_flags& flags) {
  auto name = caucus::to_lower_case(flags.text("log-level", "info"));
  if (name == "warn")
    name = "warning";
  if (name == "dpanic" || name == "panic" || name == "fatal")
    name = "error";
  const auto level = caucus::parse_log_level(name);
  if (!level)
    flags.refuse_value("log-level", "debug, info, warn, error, panic or fatal");
  return flags.is_on("debug") ? caucus::log_level::debug : *level;
}

/// Clients treat a token as opaque, so the store's own tokens can stand in for JWT.
void apply_token_kind(given_flags& flags, api_settings& api) {
  const auto parts = flags.list("auth-token", "simple");
  if (parts.empty() || (parts.front() != "simple" && parts.front() != "jwt"))
    flags.refuse("auth-token", "must begin with simple or jwt");
  if (parts.front() == "simple")
    return;
  flags.warn_about("auth-token",
                   "asks for JWT, but the store issues its own tokens, which are valid on all "
                   "members; tokens that others have signed are refused");
  constexpr std::string_view ttl_key = "ttl=";
  for (const std::string_view part : parts) {
    if (!part.starts_with(ttl_key))
      continue;
    const auto ttl = parse_duration(part.substr(ttl_key.size()));
    if (!ttl)
      flags.refuse("auth-token", "has a ttl that isn't a duration such as 10m");
    if (ttl->count() > 0)
      api.token_idle_time = std::chrono::ceil<std::chrono::seconds>(*ttl);
  }
}

void apply_caucus_option(const given_flags& flags, const std::string& name,
                         store_options& options) {
  auto& node = options.node;
  const auto option = name.substr(node_option_prefix.size());
  for (const auto* derived : {"join-at", "advertise", "tls-cert", "tls-key", "tls-ca", "insecure"})
    if (option == derived)
      flags.refuse(name, "can't be set: etcd's flags for peers decide on it");
  if (option == "answer-mib")
    options.answer_bytes_max = static_cast<uint64_t>(flags.number(name, 2, 2047).value_or(0)) << 20;
  else if (option == "open-renewals")
    options.api.has_open_renewals = flags.is_on(name);
  else if (option == "insecure-clients")
    options.has_insecure_clients = flags.is_on(name);
  else if (option == "root-password-file")
    options.root_password_file = flags.text(name);
  else if (option == "begin-anew")
    node.begin_anew.insert(flags.text(name));
  else if (option == "force-again")
    node.force_again = static_cast<uint64_t>(flags.number(name, 1, INT64_MAX).value_or(0));
  else if (option == "require-state")
    node.require_state = flags.is_on(name);
  else if (const auto done = caucus::set_option(node, option, flags.text(name)); !done)
    flags.refuse(name, "is invalid: " + done.reason().what);
}

} // namespace

store_options to_store_options(given_flags& flags) {
  check_unused_flags(flags);
  store_options options{.node = store_node_defaults()};
  auto& node = options.node;
  node.data_directory = flags.text("data-dir", flags.text("name", "default") + ".etcd");
  node.restore_file = flags.text("restore");
  node.restore_group = group_name;
  node.force_new_cluster = flags.is_on("force-new-cluster");
  node.log_level = read_log_level(flags);
  apply_peer_flags(flags, options);
  apply_client_ports(flags, options);
  apply_timing(flags, node);
  apply_space_and_history(flags, options);
  options.api.has_open_renewals = true;
  for (const auto& [name, value] : flags.all())
    if (name.starts_with(node_option_prefix))
      apply_caucus_option(flags, name, options);
  // An http:// URL says that peers need no credentials.
  node.insecure = node.tls_cert.empty() && node.secret_file.empty();
  options.progress_period = std::chrono::minutes{10};
  flags.cap("max-request-bytes", request_bytes_limit);
  flags.cap("max-txn-ops", transaction_operations_limit);
  apply_request_flags(flags, options);
  apply_token_kind(flags, options.api);
  return options;
}

} // namespace kv::etcd_flags
