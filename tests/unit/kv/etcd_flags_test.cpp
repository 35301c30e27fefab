#include "apps/kv/etcd_flags/flag_table.hpp"
#include "apps/kv/etcd_flags/invocation.hpp"
#include "apps/kv/etcd_flags/to_store_options.hpp"
#include "apps/kv/server/etcd_named_options.hpp"
#include "apps/kv/server/serve_arguments.hpp"
#include "tests/unit/persistence/disk/scratch.hpp"

#include <doctest/doctest.h>

#include <fstream>
#include <iterator>
#include <set>
#include <sstream>

namespace etcd_flags_test {

using namespace kv::etcd_flags;
using namespace std::chrono_literals;
using strings = std::vector<std::string>;

namespace {

strings words_of(const std::string& line) {
  std::istringstream stream{line};
  return {std::istream_iterator<std::string>{stream}, {}};
}

/// Caucus's own options, as `restore` has them.
struct own_parser {
  own_parser() {
    kv::describe_serve(app, arguments);
    kv::describe_import_options(app);
  }

  kv::serve_arguments arguments;
  CLI::App app;
};

invocation call_with(const std::string& line, const std::string& variables = "") {
  static const own_parser own;
  return {.program = "/usr/bin/caucus-kv",
          .words = words_of(line),
          .variables = words_of(variables),
          .is_own_option = [](const std::string& name) {
            return own.app.get_option_no_throw("--" + name) != nullptr;
          }};
}

kv::store_options own_options(const std::string& line) {
  own_parser own;
  own.app.parse(line);
  return kv::to_options(own.arguments, own.app);
}

struct translation {
  kv::store_options options;
  strings warnings;
};

translation translate(const std::string& line, const std::string& variables = "") {
  auto flags = read_flags(call_with(line, variables));
  auto options = to_store_options(flags);
  return {std::move(options), flags.warnings()};
}

kv::store_options options_of(const std::string& line) { return translate(line).options; }

translation translate_file(const std::string& text, const std::string& more = "") {
  const caucus::testing::scratch directory;
  const auto path = directory.sub("etcd.yml");
  std::ofstream{path, std::ios::binary} << text;
  return translate("--config-file " + path + ' ' + more);
}

template <class Action>
void check_refusal(const std::string& expected, const Action& action) {
  std::string refusal = "accepted";
  try {
    action();
  } catch (const std::invalid_argument& error) {
    refusal = error.what();
  }
  CHECK_MESSAGE(refusal.find(expected) != std::string::npos, refusal, " instead of ", expected);
}

void check_warnings(const strings& warnings, const strings& expected) {
  REQUIRE(warnings.size() == expected.size());
  for (size_t i = 0; i < expected.size(); ++i)
    CHECK_MESSAGE(warnings[i].find(expected[i]) != std::string::npos, warnings[i]);
}

std::string listeners_of(const kv::store_options& options) {
  std::string text;
  for (const auto& listener : options.listeners)
    text += (listener.is_encrypted ? "https " : "http ") + to_string(listener.address)
            + (listener.is_status_only ? " status;" : ";");
  return text;
}

constexpr auto kubeadm_line =
  "--advertise-client-urls=https://10.0.0.5:2379 --cert-file=/etc/kubernetes/pki/etcd/server.crt "
  "--client-cert-auth=true --data-dir=/var/lib/etcd --feature-gates=InitialCorruptCheck=true "
  "--initial-advertise-peer-urls=https://10.0.0.5:2380 --initial-cluster=cp1=https://10.0.0.5:2380 "
  "--key-file=/etc/kubernetes/pki/etcd/server.key "
  "--listen-client-urls=https://127.0.0.1:2379,https://10.0.0.5:2379 "
  "--listen-metrics-urls=http://127.0.0.1:2381 --listen-peer-urls=https://10.0.0.5:2380 --name=cp1 "
  "--peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt --peer-client-cert-auth=true "
  "--peer-key-file=/etc/kubernetes/pki/etcd/peer.key "
  "--peer-trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt --snapshot-count=10000 "
  "--trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt --watch-progress-notify-interval=5s";

/// The keys and values of the sample files of etcd 3.4 to 3.6.
constexpr auto sample_file = R"(# A member with all defaults.
name: 'default'
data-dir:
wal-dir:
snapshot-count: 10000
heartbeat-interval: 100
election-timeout: 1000
quota-backend-bytes: 0
listen-peer-urls: http://localhost:2380
listen-client-urls: http://localhost:2379
max-snapshots: 5
max-wals: 5
cors:
initial-advertise-peer-urls: http://localhost:2380
advertise-client-urls: http://localhost:2379
discovery:
discovery-fallback: 'proxy'
discovery-proxy:
discovery-srv:
initial-cluster:
initial-cluster-token: 'etcd-cluster'
initial-cluster-state: 'new'
strict-reconfig-check: false
enable-v2: true
enable-pprof: true
proxy: 'off'
proxy-failure-wait: 5000
client-transport-security:
  cert-file:
  key-file:
  client-cert-auth: false
  trusted-ca-file:
  auto-tls: false
peer-transport-security:
  cert-file:
  key-file:
  client-cert-auth: false
  trusted-ca-file:
  auto-tls: false
  allowed-cn:
  allowed-hostname:
self-signed-cert-validity: 1
log-level: debug
logger: zap
log-outputs: [stderr]
force-new-cluster: false
auto-compaction-mode: periodic
auto-compaction-retention: "1"
cipher-suites: [
  TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
  TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
]
tls-min-version: 'TLS1.2'
tls-max-version: 'TLS1.3'
)";

} // namespace

TEST_SUITE("kv/etcd_flags") {
  TEST_CASE("only a flag that Caucus lacks, or variables alone, select etcd's way") {
    for (const auto* line : {"--name a", "-name=a", "serve --log-level info --data-dir d",
                             "restore f --offline --data-dir d", "-election-timeout 2000",
                             "--caucus-admin=:1", "--name a --help", "--name a --unknown"})
      CHECK_MESSAGE(uses_etcd_flags(call_with(line)), line);
    for (const auto* line :
         {"serve", "--help", "--version", "--election-timeout 2000 --log-level info --pre-vote 1",
          "--force-new-cluster", "restore f --offline", "put --name a", "--id 1 --name a",
          "--cluster-config-path f --data-dir d", "--join-mode=k8s --metrics x", "--unknown"})
      CHECK_MESSAGE(!uses_etcd_flags(call_with(line, "ETCD_NAME=a")), line);
    CHECK(uses_etcd_flags(call_with("", "ETCD_NAME=a")));
    CHECK(!uses_etcd_flags(call_with("", "ETCD_NAME= ETCD_VERSION=3 ETCD_PORT=tcp://a:1 NAME=a")));
    for (const auto* line : {"", "--version", "--log-level info"}) {
      auto call = call_with(line);
      call.program = "/usr/local/bin/etcd";
      CHECK(uses_etcd_flags(call));
    }
    CHECK(!unread_variables_warning(call_with("--force-new-cluster", "ETCD_DATA_DIR=d")).empty());
    CHECK(unread_variables_warning(call_with("--data d", "ETCD_DATA_DIR=d")).empty());
  }

  TEST_CASE("no flag is in the table twice") {
    std::set<std::string_view> names;
    for (const auto& known : flag_table())
      CHECK_MESSAGE(names.insert(known.name).second, known.name);
  }

  TEST_CASE("kubeadm's command line") {
    const auto [options, warnings] = translate(kubeadm_line);
    check_warnings(warnings, {"--feature-gates is ignored", "--snapshot-count is ignored"});
    CHECK(listeners_of(options)
          == "https 127.0.0.1:2379;https 10.0.0.5:2379;http 127.0.0.1:2381 status;");
    CHECK(options.listeners.back().option == "--listen-metrics-urls");
    CHECK(options.tls.client_cert_auth);
    CHECK(options.tls.key_file == "/etc/kubernetes/pki/etcd/server.key");
    CHECK(options.advertise_client_urls == strings{"https://10.0.0.5:2379"});
    CHECK(options.node.data_directory == "/var/lib/etcd");
    CHECK(to_string(options.node.listen) == "10.0.0.5:2380");
    CHECK(options.node.tls_cert == "/etc/kubernetes/pki/etcd/peer.crt");
    CHECK(options.node.tls_ca == "/etc/kubernetes/pki/etcd/ca.crt");
    CHECK(!options.node.tls_requires_role);
    CHECK(options.progress_period == 5s);
    const auto membership = options.etcd.value_or(kv::etcd_membership{});
    CHECK(membership.name == "cp1");
    CHECK(membership.initial_cluster.at("cp1") == strings{"https://10.0.0.5:2380"});
    CHECK(!membership.joins_existing_cluster);
  }

  TEST_CASE("missing flags have etcd's defaults") {
    const auto [options, warnings] =
      translate("--name a --wal-dir= --auto-tls=false --proxy off --auth-token simple");
    CHECK(warnings.empty());
    CHECK(options.node.data_directory == "a.etcd");
    CHECK(listeners_of(options) == "http 127.0.0.1:2379;");
    CHECK(options.advertise_client_urls == strings{"http://localhost:2379"});
    CHECK(options.node.tick_ms * options.node.election_ticks == 1000);
    CHECK(options.node.proposal_bytes_max == 2 << 20);
    CHECK(options.progress_period == 10min);
    CHECK(options.history_revisions == 0);
    const auto limits = options.limits.value_or(kv::store_limits{});
    CHECK(limits.bytes_max == uint64_t{2} << 30);
    CHECK(limits.counts_history());
    CHECK(std::chrono::milliseconds{limits.history_ms} > 99 * 365 * 24h);
    const auto membership = options.etcd.value_or(kv::etcd_membership{});
    CHECK(membership.initial_cluster.at("a") == strings{"http://localhost:2380"});
    CHECK(membership.initial_cluster_token == "etcd-cluster");
  }

  TEST_CASE("variables, as Debian's service and Kubernetes set them") {
    const auto [options, warnings] = translate(
      "", "ETCD_NAME=b ETCD_DATA_DIR=/var/lib/etcd/default ETCD_WAL_DIR= DAEMON_ARGS= "
          "ETCD_INITIAL_CLUSTER=a=http://a:1,b=http://b:1,b=http://b:2, ETCD_ENABLE_V2=false "
          "ETCD_INITIAL_CLUSTER_STATE=existing ETCD_ROOT_PASSWORD=secret ETCD_CAUCUS_ZONE=z "
          "ETCD_SERVICE_HOST=10.0.0.1 ETCD_PORT=tcp://10.0.0.1:2379 ETCD_SERVICE_PORT_PEER=2380 "
          "ETCD_PORT_2379_TCP_PROTO=tcp ETCD_HEADLESS_PORT=tcp://10.0.0.2:2379");
    CHECK(warnings == strings{"ETCD_ROOT_PASSWORD is unknown and is ignored"});
    CHECK(options.node.data_directory == "/var/lib/etcd/default");
    CHECK(options.node.zone == "z");
    const auto membership = options.etcd.value_or(kv::etcd_membership{});
    CHECK(membership.initial_cluster.at("b") == strings{"http://b:1", "http://b:2"});
    CHECK(membership.joins_existing_cluster);
    check_refusal("--name and ETCD_NAME are both", [] { translate("--name a", "ETCD_NAME=a"); });
    check_refusal("ETCD_WAL_DIR isn't supported", [] { translate("", "ETCD_WAL_DIR=/w"); });
  }

  TEST_CASE("numbers, durations and switches are read as in Go") {
    const auto options = options_of(
      "-name x -name=y --max-txn-ops 0x100 -force-new-cluster --quota-backend-bytes 8_000_000 "
      "--experimental-watch-progress-notify-interval 1m0.5s --auto-compaction-retention 1h30m "
      "--heartbeat-interval 250 --election-timeout=2500 --log-level warn --auth-token-ttl 60 "
      "--bcrypt-cost 4 --max-learners 3 --caucus-feature-level 14 --caucus-admin=:8080");
    CHECK(options.node.data_directory == "y.etcd");
    CHECK(options.api.transaction_operations_max == 256);
    CHECK(options.node.force_new_cluster);
    CHECK(options.progress_period == 60'500ms);
    CHECK(options.limits.value_or(kv::store_limits{}).bytes_max == 8'000'000);
    CHECK(options.limits.value_or(kv::store_limits{}).history_ms == 5'400'000);
    CHECK(options.node.tick_ms == 250);
    CHECK(options.node.election_ticks == 10);
    CHECK(options.node.log_level == caucus::log_level::warning);
    CHECK(options.api.token_idle_time == 60s);
    CHECK(options.api.bcrypt_cost == 4);
    CHECK(options.api.learners_max == 3);
    CHECK(options.node.feature_level == 14);
    CHECK(options.node.admin.has_value());
    CHECK(options_of("--auto-compaction-mode revision --auto-compaction-retention 1000")
            .history_revisions
          == 1000);
    CHECK(options_of("--heartbeat-interval 1 --election-timeout 50000").node.tick_ms == 50);
  }

  TEST_CASE("one of several peer URLs is chosen, and never a wider one") {
    const auto choose = [](const std::string& listen, const std::string& advertise) {
      const auto [options, warnings] =
        translate("--listen-peer-urls " + listen + " --initial-advertise-peer-urls " + advertise);
      check_warnings(warnings, {"it listens only on"});
      return to_string(options.node.listen);
    };
    CHECK(choose("http://10.0.0.1:1,http://10.0.0.2:1", "http://10.0.0.2:1") == "10.0.0.2:1");
    CHECK(choose("http://localhost:1,http://10.0.0.2:1", "http://a.example:1") == "10.0.0.2:1");
    CHECK(choose("http://[::]:7001,http://[::]:1", "http://a.example:1") == "[::]:1");
    check_refusal("keep only",
                  [&] { choose("http://10.0.0.1:1,http://10.0.0.2:1", "http://a:1"); });
  }

  TEST_CASE("certificates that protect nothing get a warning") {
    const auto [options, warnings] = translate("--cert-file c --key-file k --peer-cert-file p");
    check_warnings(warnings, {"--peer-cert-file has no effect", "--cert-file has no effect"});
    CHECK(options.node.tls_cert.empty());
    CHECK(options.tls.cert_file.empty());
    check_warnings(translate(std::string{kubeadm_line} + " --tls-max-version TLS1.2").warnings,
                   {"is ignored", "is ignored", "the peer port always uses TLS 1.3"});
  }

  TEST_CASE("what can't be given is refused, with the flag's name") {
    const std::string https = "--listen-client-urls https://[::1]:1 --cert-file c --key-file k ";
    const std::pair<std::string, std::string> cases[] = {
      {"--nmae a", "etcd has no flag --nmae"},
      {"--name", "--name needs a value"},
      {"--client-cert-auth true", "is not a flag"},
      {"--data d", "--data is one of Caucus's options"},
      {"--offline", "an option of 'restore FILE'"},
      {"restore --name a", "restore needs a FILE"},
      {"restore f --bump-revision 1", "needs --mark-compacted"},
      {"restore f --client-certs c", "needs --dry-run"},
      {"--proxy on", "--proxy isn't supported"},
      {"--auth-token saml", "must begin with simple or jwt"},
      {"--auth-token jwt,ttl=5", "isn't a duration"},
      {"--peer-cert-allowed-cn ,", "expected names"},
      {"--peer-cert-allowed-cn a --peer-cert-allowed-hostname b", "can't be combined"},
      {"--auto-tls=maybe", "expected true or false"},
      {"--max-txn-ops 0", "from 1"},
      {"--max-request-bytes -1", "from 1"},
      {"--quota-backend-bytes 8GB", "expected a whole number"},
      {"--election-timeout 400", "at least 5 times"},
      {"--watch-progress-notify-interval 5", "expected a duration"},
      {"--auto-compaction-retention -1", "a number of hours"},
      {"--initial-cluster http://a:1", "expected NAME=URL"},
      {"--initial-cluster-state old", "new or existing"},
      {"--listen-client-urls unix://a:1", "Unix sockets"},
      {"--listen-client-urls a:1", "expected http://HOST:PORT"},
      {"--listen-client-urls ,", "expected URLs"},
      {"--listen-metrics-urls http://0.0.0.0:2379", "already uses 127.0.0.1:2379"},
      {"--listen-client-urls https://a:1", "needs --cert-file"},
      {https + "--client-cert-auth", "--client-cert-auth needs --trusted-ca-file"},
      {https + "--tls-min-version TLS1.1", "TLS1.2 or TLS1.3"},
      {"--listen-peer-urls https://a:1 --peer-cert-file c --peer-key-file k",
       "needs --peer-trusted-ca-file"},
      {"--initial-advertise-peer-urls https://a:1", "use the same scheme"},
      {"--caucus-tick-ms 0", "--caucus-tick-ms is invalid"},
      {"--caucus-join-at a:1", "can't be set"}};
    for (const auto& refused : cases)
      check_refusal(refused.second, [&] { translate(refused.first); });
  }

  TEST_CASE("restore takes its file and its flags in any order") {
    const auto options = options_of(
      "restore --data-dir d --offline f --skip-hash-check --bump-revision 7 --mark-compacted");
    CHECK(options.node.restore_file == "f");
    CHECK(options.import.is_offline);
    CHECK(options.import.skip_hash_check);
    CHECK(options.import.bump_revision == 7);
  }

  TEST_CASE("etcd's sample file is accepted") {
    const auto [options, warnings] = translate_file(sample_file);
    CHECK(warnings.size() == 11);
    for (const auto& warning : warnings)
      CHECK_MESSAGE(warning.find(" is ignored: ") != std::string::npos, warning);
    CHECK(options.node.data_directory == "default.etcd");
    CHECK(options.node.log_level == caucus::log_level::debug);
    CHECK(options.limits.value_or(kv::store_limits{}).history_ms == 3'600'000);
  }

  TEST_CASE("a file replaces etcd's flags, and has sections for TLS") {
    const std::string text =
      "name: a\r\nlisten-client-urls: [https://127.0.0.1:1, 'https://[::1]:1']\r\n"
      "quota-backend-bytes: 8.589934592e+09\r\nwatch-progress-notify-interval: 5000000000\r\n"
      "data_dir: d\r\ntrusted-ca-file: misplaced\r\nclient-transport-security:\r\n"
      "  cert-file: c\r\n  key-file: k\r\n  trusted-ca-file: t\r\n  client-cert-auth: yes\r\n";
    std::string utf16 = "\xff\xfe";
    for (const char letter : text)
      utf16 += {letter, '\0'};
    for (const auto& bytes : {text, "\xef\xbb\xbf" + text, utf16}) {
      const auto [options, warnings] = translate_file(bytes, "--name b --caucus-zone z");
      check_warnings(warnings, {"line 5: data_dir is unknown",
                                "line 6: trusted-ca-file is ignored here", "ignored: --name"});
      CHECK(options.node.data_directory == "a.etcd");
      CHECK(options.node.zone == "z");
      CHECK(listeners_of(options) == "https 127.0.0.1:1;https [::1]:1;");
      CHECK(options.tls.trusted_ca_file == "t");
      CHECK(options.tls.client_cert_auth);
      CHECK(options.progress_period == 5s);
      CHECK(options.limits.value_or(kv::store_limits{}).bytes_max == uint64_t{8} << 30);
    }
  }

  TEST_CASE("an error in a file names its line") {
    const std::pair<std::string, std::string> cases[] = {
      {"name: a\nwal-dir: /w\n", "line 2: wal-dir isn't supported"},
      {"\npeer-transport-security:\n  auto-tls: true\n", "line 3: auto-tls isn't supported"},
      {"client-transport-security:\n  allowed-cn: [a]\n", "line 2: allowed-cn isn't supported"},
      {"name: a\nmax-txn-ops: many\n", "line 2: max-txn-ops is 'many'"},
      {"name: a\ndata-dir: b: c\n", "line 2: this isn't valid YAML"},
      {"name:\n  data-dir: d\n", "line 1: name must have a value"},
      {"peer-transport-security:\n\tcert-file: c\n\tkey-file: k\n",
       "line 2 is indented with a tab"},
      {"ETCD_NAME=a\n", "line 1: expected lines of the form"},
      {"name: a\n---\ndata-dir: d\n", "line 3: a second YAML document"},
      {"name: " + std::string(100'000, '['), "this isn't valid YAML"}};
    for (const auto& refused : cases)
      check_refusal(refused.second, [&] { translate_file(refused.first); });
    check_warnings(translate_file("# Nothing.\n").warnings, {"has no settings"});
    check_refusal("--config-file absent.yml: ", [] { translate("--config-file absent.yml"); });
  }

  TEST_CASE("Caucus's own command line has etcd's flags for clients") {
    const auto options = own_options(
      "--grpc 127.0.0.1:2 --cert-file c --key-file k --trusted-ca-file t --client-cert-auth "
      "--cipher-suites A,B --listen-metrics-urls http://127.0.0.1:3 --max-request-bytes 3670016 "
      "--frame-bytes-max 3000000 --watch-progress-notify-interval 2s --offline");
    CHECK(listeners_of(options)
          == "https 127.0.0.1:7777;https 127.0.0.1:2;http 127.0.0.1:3 status;");
    CHECK(options.tls.client_cert_auth);
    CHECK(options.tls.cipher_suites == strings{"A", "B"});
    CHECK(options.progress_period == 2s);
    CHECK(options.import.is_offline);
    CHECK(options.node.proposal_bytes_max == 4 << 20);
    CHECK(caucus::validate(options.node));
    CHECK(!own_options("--client-cert-auth=false").listeners.front().is_encrypted);
    const std::pair<std::string, std::string> cases[] = {
      {"--cert-file c", "--cert-file needs --key-file"},
      {"--trusted-ca-file t", "--trusted-ca-file needs --cert-file"},
      {"--cert-file c --key-file k --client-crl-file r", "needs --trusted-ca-file"},
      {"--id 1 --data-dir d", "--data-dir belongs to etcd's flags"}};
    for (const auto& refused : cases)
      check_refusal(refused.second, [&] { own_options(refused.first); });
  }
}

} // namespace etcd_flags_test
