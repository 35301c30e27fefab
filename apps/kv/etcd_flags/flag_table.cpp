#include "apps/kv/etcd_flags/flag_table.hpp"

#include <algorithm>

namespace kv::etcd_flags {

namespace {

/// Flags that are treated alike. The names are separated by spaces.
struct flag_group {
  treatment how;
  std::string_view with_value{};
  std::string_view switches{};
  std::string_view reason{};
  std::string_view harmless_value{};
};

constexpr flag_group flag_groups[] = {
  {.how = treatment::used,
   .with_value =
     "name data-dir config-file listen-peer-urls initial-advertise-peer-urls initial-cluster "
     "initial-cluster-state initial-cluster-token listen-client-urls listen-client-http-urls "
     "listen-metrics-urls advertise-client-urls cert-file key-file trusted-ca-file client-crl-file "
     "client-cert-allowed-hostname cipher-suites tls-min-version tls-max-version peer-cert-file "
     "peer-key-file peer-trusted-ca-file heartbeat-interval election-timeout quota-backend-bytes "
     "auto-compaction-mode auto-compaction-retention watch-progress-notify-interval "
     "experimental-watch-progress-notify-interval max-txn-ops max-request-bytes auth-token-ttl "
     "bcrypt-cost max-learners experimental-max-learners log-level peer-crl-file "
     "peer-cert-allowed-cn peer-cert-allowed-hostname auth-token",
   .switches = "client-cert-auth peer-client-cert-auth force-new-cluster debug version"},

  {.how = treatment::ignored,
   .with_value = "snapshot-count max-snapshots max-wals snapshot-catchup-entries "
                 "experimental-snapshot-catchup-entries",
   .reason = "Caucus makes snapshots and shortens its log by size"},
  {.how = treatment::ignored,
   .with_value = "backend-batch-interval backend-batch-limit backend-bbolt-freelist-type "
                 "experimental-backend-bbolt-freelist-type bootstrap-defrag-threshold-megabytes "
                 "experimental-bootstrap-defrag-threshold-megabytes",
   .switches = "memory-mlock experimental-memory-mlock experimental-stop-grpc-service-on-defrag "
               "experimental-txn-mode-write-with-shared-buffer",
   .reason = "there is no bbolt database"},
  {.how = treatment::ignored,
   .with_value = "compaction-batch-limit compaction-sleep-interval "
                 "experimental-compaction-batch-limit experimental-compaction-sleep-interval",
   .reason = "the store paces compactions itself"},
  {.how = treatment::ignored,
   .with_value = "corrupt-check-time compact-hash-check-time experimental-corrupt-check-time "
                 "experimental-compact-hash-check-time",
   .switches = "experimental-initial-corrupt-check experimental-compact-hash-check-enabled",
   .reason = "Caucus verifies the checksums of its files whenever it reads them"},
  {.how = treatment::ignored,
   .with_value = "feature-gates downgrade-check-time experimental-downgrade-check-time",
   .switches = "next-cluster-version-compatible",
   .reason = "Caucus has its own feature levels"},
  {.how = treatment::ignored,
   .switches = "pre-vote initial-election-tick-advance strict-reconfig-check",
   .reason = "Caucus has its own rules for elections and membership changes"},
  {.how = treatment::ignored,
   .switches = "experimental-enable-lease-checkpoint experimental-enable-lease-checkpoint-persist",
   .reason = "leases always keep their remaining time"},
  {.how = treatment::ignored,
   .switches = "unsafe-no-fsync",
   .reason = "writes are always synced to disk"},
  {.how = treatment::ignored,
   .with_value = "grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout "
                 "max-concurrent-streams raft-read-timeout raft-write-timeout",
   .switches = "socket-reuse-address socket-reuse-port",
   .reason = "Caucus has its own settings for connections"},
  {.how = treatment::ignored,
   .with_value = "cors",
   .reason = "web pages of other origins never get access"},
  {.how = treatment::ignored,
   .with_value = "client-cert-file client-key-file",
   .reason = "a node never connects to a client port"},
  {.how = treatment::ignored,
   .switches = "peer-skip-client-san-verification experimental-peer-skip-client-san-verification",
   .reason = "the address from which a peer connects is never checked"},
  {.how = treatment::ignored,
   .with_value = "self-signed-cert-validity",
   .reason = "a node makes no certificates"},
  {.how = treatment::ignored,
   .with_value = "logger log-outputs log-output log-format log-package-levels "
                 "log-rotation-config-json warning-apply-duration warning-unary-request-duration "
                 "experimental-warning-apply-duration experimental-warning-unary-request-duration",
   .switches = "enable-log-rotation",
   .reason = "Caucus writes its own log to standard error"},
  {.how = treatment::ignored, .with_value = "metrics", .reason = "all metrics are always served"},
  {.how = treatment::ignored,
   .with_value =
     "distributed-tracing-address distributed-tracing-instance-id "
     "distributed-tracing-sampling-rate distributed-tracing-service-name "
     "experimental-distributed-tracing-address experimental-distributed-tracing-instance-id "
     "experimental-distributed-tracing-sampling-rate experimental-distributed-tracing-service-name",
   .switches = "enable-pprof enable-distributed-tracing experimental-enable-distributed-tracing",
   .reason = "there is no profiler and no tracing"},
  {.how = treatment::ignored,
   .with_value = "discovery-fallback discovery-proxy discovery-srv-name discovery-cacert "
                 "discovery-cert discovery-key discovery-user discovery-password "
                 "discovery-dial-timeout discovery-request-timeout discovery-keepalive-time "
                 "discovery-keepalive-timeout",
   .switches = "discovery-insecure-transport discovery-insecure-skip-tls-verify",
   .reason = "there is no discovery"},
  {.how = treatment::ignored,
   .with_value = "v2-deprecation proxy-dial-timeout proxy-failure-wait proxy-read-timeout "
                 "proxy-refresh-interval proxy-write-timeout",
   .reason = "there is no v2 API and no proxy"},

  {.how = treatment::ignored,
   .with_value = "experimental-enable-v2v3",
   .switches = "enable-v2",
   .reason = "there is no v2 API; move its clients to v3",
   .harmless_value = "false"},
  {.how = treatment::ignored,
   .switches = "enable-grpc-gateway",
   .reason = "the JSON gateway is always on, with the same permissions as gRPC",
   .harmless_value = "true"},

  {.how = treatment::refused,
   .with_value = "wal-dir",
   .reason = "the log is always in the data directory; put --data-dir on that disk instead"},
  {.how = treatment::refused,
   .with_value = "discovery discovery-srv discovery-endpoints discovery-token",
   .reason = "there is no discovery; list the members in --initial-cluster"},
  {.how = treatment::refused,
   .switches = "auto-tls peer-auto-tls",
   .reason = "a node makes no certificates; give it files with a certificate and a key",
   .harmless_value = "false"},
  {.how = treatment::refused,
   .with_value = "peer-client-cert-file peer-client-key-file",
   .reason = "a node has one peer certificate; give --peer-cert-file one that is valid for both "
             "servers and clients"},
  {.how = treatment::refused,
   .with_value = "host-whitelist",
   .reason = "the Host header isn't checked; use TLS to keep other sites out",
   .harmless_value = "*"},
  {.how = treatment::refused,
   .with_value = "proxy",
   .reason = "there is no proxy; let the clients connect to the members",
   .harmless_value = "off"},
};

std::vector<flag> expand_groups() {
  std::vector<flag> all;
  for (const auto& group : flag_groups)
    for (const bool is_switch : {false, true})
      for (auto rest = is_switch ? group.switches : group.with_value; !rest.empty();) {
        const auto name = rest.substr(0, rest.find(' '));
        rest.remove_prefix(std::min(rest.size(), name.size() + 1));
        all.push_back({name, is_switch, group.how, group.reason, group.harmless_value});
      }
  return all;
}

} // namespace

const std::vector<flag>& flag_table() {
  static const auto table = expand_groups();
  return table;
}

const flag* find_flag(std::string_view name) {
  const auto& table = flag_table();
  const auto found = std::find_if(table.begin(), table.end(),
                                  [name](const flag& known) { return known.name == name; });
  return found == table.end() ? nullptr : &*found;
}

std::string list_flags(treatment how) {
  constexpr size_t columns = 100;
  std::string text;
  std::string line = " ";
  for (const auto& known : flag_table()) {
    if (known.how != how)
      continue;
    if (line.size() + known.name.size() + 3 > columns) {
      text += line + '\n';
      line = " ";
    }
    line.append(" --").append(known.name);
  }
  return text + line + '\n';
}

std::string help_text() {
  return "Runs a node of caucus-kv with the flags, ETCD_* variables or --config-file of an etcd "
         "member.\n"
         "Usage: caucus-kv [serve] FLAG...\n"
         "       caucus-kv restore FILE [--offline] [--skip-hash-check]\n"
         "                 [--bump-revision N --mark-compacted] FLAG...\n"
         "       caucus-kv restore FILE --dry-run [--client-certs FILE,...] FLAG...\n"
         "--caucus-NAME=VALUE sets an option of the Caucus node, such as feature-level or admin.\n"
         "The manual has the details, in docs/store/etcd-flags.md.\n"
         "\nUsed:\n"
         + list_flags(treatment::used) + "\nIgnored, with a warning:\n"
         + list_flags(treatment::ignored) + "\nRefused, unless they have etcd's default value:\n"
         + list_flags(treatment::refused);
}

} // namespace kv::etcd_flags
