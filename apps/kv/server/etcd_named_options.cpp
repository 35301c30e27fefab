#include "apps/kv/server/etcd_named_options.hpp"

#include "apps/kv/etcd_flags/shared_flags.hpp"

namespace kv {

namespace {

struct etcd_named_option {
  const char* name;
  const char* type; ///< Null for a switch.
  const char* help;
};

constexpr etcd_named_option etcd_named_serve_options[] = {
  {"cert-file", "FILE", "PEM file with a certificate; encrypts --client and --grpc"},
  {"key-file", "FILE", "PEM file with the key of that certificate"},
  {"trusted-ca-file", "FILE", "PEM file with authorities; clients need a certificate from one"},
  {"client-cert-auth", nullptr, "the common name in a client's certificate is its user name"},
  {"client-crl-file", "FILE", "list of revoked client certificates"},
  {"client-cert-allowed-hostname", "LIST", "a client's certificate must be valid for one of these"},
  {"cipher-suites", "LIST", "the cipher suites that clients may use with TLS 1.2, by IANA's names"},
  {"tls-min-version", "VERSION", "for clients: TLS1.2 or TLS1.3 [default TLS1.2]"},
  {"tls-max-version", "VERSION", "for clients: TLS1.2 or TLS1.3 [default TLS1.3]"},
  {"listen-metrics-urls", "URL,…", "further ports with only /metrics and the health pages"},
  {"advertise-client-urls", "URL,…",
   "this node's client URLs in the list of members [default: where it listens]"},
  {"max-txn-ops", "N", "operations in each list of a transaction [1..65536, default 128]"},
  {"max-request-bytes", "N", "size limit of a request [1..3670016, default 1572864]"},
  {"auth-token-ttl", "SECONDS", "an unused token expires after this time [default 300]"},
  {"bcrypt-cost", "N", "cost of hashing a password [4..31, default 10]"},
  {"open-renewals", nullptr, "renewing a lease needs no user, as 'etcd grpc-proxy' expects"},
  {"max-learners", "N", "how many learners 'etcdctl member add' allows [default 1]"},
  {"watch-progress-notify-interval", "DURATION",
   "time between progress notifications, such as 5s [default: a quarter of --history-seconds]"}};

constexpr etcd_named_option etcd_named_import_options[] = {
  {"offline", nullptr, "only prepare the data directory, and end; start the node with serve"},
  {"skip-hash-check", nullptr, "accept a database of etcd that has no checksum at its end"},
  {"bump-revision", "N", "add N to the revision of etcd's snapshot; needs --mark-compacted"},
  {"mark-compacted", nullptr, "with --bump-revision: all earlier revisions count as compacted"}};

using etcd_named_list = std::span<const etcd_named_option>;

void describe_all(CLI::App& app, etcd_named_list options, const std::string& group) {
  for (const auto& option : options) {
    const auto name = std::string{"--"} + option.name;
    auto* added =
      option.type == nullptr ? app.add_flag(name) : app.add_option(name)->type_name(option.type);
    added->description(option.help)->group(group);
  }
}

void collect_given(const CLI::App& app, etcd_named_list options, etcd_flags::given_flags& flags) {
  for (const auto& option : options) {
    const auto name = std::string{"--"} + option.name;
    const auto* parsed = app.get_option_no_throw(name);
    if (parsed == nullptr || parsed->count() == 0)
      continue;
    if (parsed->results().back().empty()) // An unset shell variable must not turn TLS off.
      throw std::invalid_argument{name + " is empty"};
    flags.set(option.name, {parsed->results().back(), name});
  }
}

} // namespace

void describe_etcd_named_options(CLI::App& serve) {
  describe_all(serve, etcd_named_serve_options, "Clients (with etcd's names)");
}

void describe_import_options(CLI::App& restore) {
  describe_all(restore, etcd_named_import_options, "Restoring");
}

void apply_etcd_named_options(const CLI::App& app, store_options& options) {
  etcd_flags::given_flags flags;
  collect_given(app, etcd_named_serve_options, flags);
  collect_given(app, etcd_named_import_options, flags);
  options.tls = etcd_flags::read_client_tls(flags);
  for (auto& listener : options.listeners)
    listener.is_encrypted = !options.tls.cert_file.empty();
  etcd_flags::add_listeners(flags, "listen-metrics-urls", options);
  etcd_flags::apply_request_flags(flags, options);
  options.api.has_open_renewals = flags.is_on("open-renewals");
}

} // namespace kv
