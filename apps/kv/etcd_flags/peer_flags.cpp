#include "apps/kv/etcd_flags/peer_flags.hpp"

#include "apps/kv/members/member_file.hpp"
#include "caucus/peer_client.hpp"
#include "persistence/disk/saved_text.hpp"

#include <algorithm>

namespace kv::etcd_flags {

namespace {

constexpr std::string_view default_peer_url = "http://localhost:2380";

std::map<std::string, std::vector<std::string>> read_initial_cluster(const given_flags& flags) {
  std::map<std::string, std::vector<std::string>> members;
  for (const auto& item : flags.list("initial-cluster")) {
    const std::string_view text = item;
    const auto sign = text.find('=');
    if (sign == text.npos)
      flags.refuse("initial-cluster", "has '" + item + "'; expected NAME=URL,NAME=URL,…");
    const auto parsed = parse_url(caucus::trimmed(text.substr(sign + 1)));
    if (!parsed)
      flags.refuse("initial-cluster", "has " + parsed.reason().what);
    auto& urls = members[std::string{caucus::trimmed(text.substr(0, sign))}];
    if (std::find(urls.begin(), urls.end(), parsed->text) == urls.end())
      urls.push_back(parsed->text);
  }
  return members;
}

etcd_membership read_membership(const given_flags& flags, const std::vector<url>& advertised) {
  etcd_membership membership;
  membership.name = flags.text("name", "default");
  for (const auto& own : advertised) {
    if (own.address.host.empty())
      flags.refuse("initial-advertise-peer-urls", "has " + own.text + ", which names no host");
    membership.initial_advertise_peer_urls.push_back(own.text);
  }
  membership.initial_cluster = read_initial_cluster(flags);
  if (!flags.has("initial-cluster"))
    membership.initial_cluster[membership.name] = membership.initial_advertise_peer_urls;
  const auto state = flags.text("initial-cluster-state", "new");
  if (state != "new" && state != "existing")
    flags.refuse_value("initial-cluster-state", "new or existing");
  membership.joins_existing_cluster = state == "existing";
  membership.is_explicit = flags.has("initial-cluster") || flags.has("initial-cluster-state");
  membership.initial_cluster_token = flags.text("initial-cluster-token", "etcd-cluster");
  return membership;
}

/// How likely it is that connections to `advertised` arrive at `listening`; 0 if they can't.
int likelihood(const url& listening, const url& advertised) {
  const auto& address = listening.address;
  if (listening.is_https != advertised.is_https || address.port != advertised.address.port)
    return 0;
  if (is_unspecified(address))
    return 3;
  if (address.host == advertised.address.host)
    return 2;
  return is_loopback(address) == is_loopback(advertised.address) ? 1 : 0;
}

/// A node has one peer address. Listening on all addresses instead of several could expose the
/// port to a network that the operator has left out, so one of the given URLs is chosen.
url choose_peer_url(given_flags& flags, const url& advertised) {
  auto urls = flags.urls("listen-peer-urls", default_peer_url);
  if (urls.size() == 1)
    return urls.front();
  const auto rank = [&advertised](const url& given) { return likelihood(given, advertised); };
  std::stable_sort(urls.begin(), urls.end(),
                   [&rank](const url& a, const url& b) { return rank(a) > rank(b); });
  if (rank(urls[0]) == 0 || (rank(urls[0]) == 1 && rank(urls[1]) == 1))
    flags.refuse("listen-peer-urls", "has several URLs, but a node has one peer address: keep only "
                                     "the one at which it is reached as "
                                       + advertised.text);
  flags.warn_about("listen-peer-urls",
                   "has several URLs, but a node has one peer address: it listens only on "
                     + urls.front().text);
  return urls.front();
}

/// A member that has data needs no `--initial-*` flags, so its stored address stands in for them.
url reached_url(const given_flags& flags, url advertised, const std::string& directory) {
  const auto file = read_member_file(directory);
  if (flags.has("initial-advertise-peer-urls") || !file || !*file)
    return advertised;
  url stored{.text = to_string((*file)->address), .address = (*file)->address};
  stored.is_https = std::ranges::any_of(flags.urls("listen-peer-urls"), [&](const url& given) {
    return given.is_https && given.address.port == stored.address.port;
  });
  return stored;
}

void set_peer_files(const given_flags& flags, caucus::node_options& node) {
  if (flags.has("peer-cert-allowed-cn") && flags.has("peer-cert-allowed-hostname"))
    flags.refuse("peer-cert-allowed-hostname", "can't be combined with --peer-cert-allowed-cn");
  node.tls_cert = flags.text("peer-cert-file");
  node.tls_key = flags.text("peer-key-file");
  node.tls_ca = flags.text("peer-trusted-ca-file");
  node.tls_requires_role = false;
  node.tls_revocation_lists = flags.text("peer-crl-file");
  for (auto [name, list] : {std::pair{"peer-cert-allowed-cn", &node.tls_allowed_names},
                            std::pair{"peer-cert-allowed-hostname", &node.tls_allowed_hosts}}) {
    *list = flags.list(name);
    if (flags.has(name) && list->empty())
      flags.refuse_value(name, "names with commas between them");
  }
}

/// With usable certificates, a member with an http URL also speaks TLS. So the members can change
/// to https one at a time.
void apply_plain_peer_url(given_flags& flags, caucus::node_options& node) {
  const auto names = {"peer-cert-file", "peer-key-file",        "peer-trusted-ca-file",
                      "peer-crl-file",  "peer-cert-allowed-cn", "peer-cert-allowed-hostname"};
  const auto* given =
    std::ranges::find_if(names, [&flags](const char* name) { return flags.has(name); });
  if (given == names.end() && !flags.is_on("peer-client-cert-auth"))
    return;
  auto with_tls = node;
  set_peer_files(flags, with_tls);
  if (with_tls.tls_cert.empty() || !caucus::tls::identity::read(tls_files_of(with_tls)))
    return flags.warn_about(given != names.end() ? *given : "peer-client-cert-auth",
                            "has no effect: the peer URL begins with http://, so peers are neither "
                            "encrypted nor authenticated");
  node = std::move(with_tls);
  node.tls_optional = true;
  flags.warn_about(
    "peer-cert-file",
    "keeps nobody out: the peer URL begins with http://, so peers without TLS are accepted, too");
}

void apply_peer_tls(given_flags& flags, const url& listening, caucus::node_options& node) {
  if (!listening.is_https)
    return apply_plain_peer_url(flags, node);
  for (const auto* name : {"peer-cert-file", "peer-key-file", "peer-trusted-ca-file"})
    if (!flags.has(name))
      flags.refuse("listen-peer-urls", "has " + listening.text + ", which needs --" + name
                                         + ": peers always verify each other's certificates");
  set_peer_files(flags, node);
  for (const auto* name : {"cipher-suites", "tls-max-version", "tls-min-version"})
    if (flags.has(name) && flags.text(name) != "TLS1.3") {
      flags.warn_about(name, "applies only to clients: the peer port always uses TLS 1.3");
      break;
    }
}

} // namespace

void apply_peer_flags(given_flags& flags, store_options& options) {
  const auto advertised = flags.urls("initial-advertise-peer-urls", default_peer_url);
  options.etcd = read_membership(flags, advertised);
  const auto listening =
    choose_peer_url(flags, reached_url(flags, advertised.front(), options.node.data_directory));
  if (flags.has("initial-advertise-peer-urls") && listening.is_https != advertised.front().is_https)
    flags.refuse("initial-advertise-peer-urls",
                 "has " + advertised.front().text + ", but the node listens for peers on "
                   + listening.text + ": use the same scheme in --listen-peer-urls");
  options.node.listen = listening.address;
  if (options.node.listen.host.empty())
    options.node.listen.host = "0.0.0.0";
  apply_peer_tls(flags, listening, options.node);
}

} // namespace kv::etcd_flags
