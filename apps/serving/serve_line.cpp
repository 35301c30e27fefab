#include "apps/serving/serve_line.hpp"

#include "apps/serving/number_option.hpp"
#include "transport/own_address.hpp"

#include <caucus/port_protection.hpp>

#include <stdexcept>

namespace serving {

namespace {

template <class T>
T or_throw(caucus::result<T> x, const std::string& where = {}) {
  if (!x)
    throw std::invalid_argument{where + x.reason().what};
  if constexpr (!std::is_void_v<T>)
    return *std::move(x);
}

bool is_switch(const caucus::option_description& option) {
  return std::holds_alternative<bool caucus::node_options::*>(option.member);
}

std::string help_of(const caucus::option_description& option,
                    const caucus::node_options& defaults) {
  std::string text{option.help};
  if (auto* is_on = std::get_if<bool caucus::node_options::*>(&option.member))
    return text + " [true or false, default " + (defaults.*(*is_on) ? "true" : "false") + "]";
  auto value = defaults.*std::get<uint64_t caucus::node_options::*>(option.member);
  return text + " [" + std::to_string(option.min) + ".." + std::to_string(option.max) + ", default "
         + std::to_string(value) + "]";
}

/// What a node begins with when something is lost, or is to be there.
void describe_beginnings(CLI::App& app, serve_line& line) {
  app
    .add_option(
      "--restore", line.restore,
      "start a new cluster from this backup, in an empty directory; give the same file to all "
      "members, at their first start only")
    ->type_name("FILE");
  app.add_flag("--force-new-cluster", line.force_new_cluster,
               "start a new cluster from this directory, with this node as its only member; use it "
               "once, if the other nodes are lost for good; data that only they had is lost");
  app
    .add_option("--force-again", line.force_again,
                "with --force-new-cluster: do it again after start N of this node did it, because "
                "its new members are lost as well; the log names N")
    ->type_name("N")
    ->transform(whole_number<uint64_t>(1));
  app.add_flag("--require-state", line.require_state,
               "refuse to start with an empty directory, as when its volume isn't mounted");
  app.add_flag("--require-empty", line.require_empty,
               "refuse to start with a directory that has state");
  app
    .add_option("--witness-directory", line.witness_directory,
                "where a lone node notes that it has had data; with none, its first start needs "
                "'caucus init' [default: in the user's state directory]")
    ->type_name("DIR");
  app
    .add_option("--begin-anew", line.begin_anew,
                "discard the data of a damaged group; the error message gives the value")
    ->type_name("GROUP@N");
  app
    .add_option(
      "--accept-change", line.accept_change,
      "accept changes of the program that were refused; the error messages give the codes")
    ->type_name("CODE,…");
}

void describe_tls(CLI::App& app, serve_line& line) {
  app
    .add_option("--secret-file", line.secret_file,
                "file with the cluster's secret, from 'caucus secret'; encrypts the peer port")
    ->type_name("FILE");
  app
    .add_option("--tls-hosts", line.tls_hosts,
                "further names for the certificate that the node issues from the secret")
    ->type_name("HOST,…");
  app.add_flag("--insecure", line.insecure,
               "no secret and no TLS: whoever reaches a port can read and change everything");
  app.add_flag("--insecure-clients", line.insecure_clients,
               "clients need no credentials, also on an address that other machines can reach");
  app
    .add_option("--tls-cert", line.tls_cert,
                "PEM file with this node's certificate; encrypts the peer port")
    ->type_name("FILE");
  app.add_option("--tls-key", line.tls_key, "PEM file with the key of that certificate")
    ->type_name("FILE");
  app.add_option("--tls-ca", line.tls_ca, "PEM file with the authorities that certify the cluster")
    ->type_name("FILE");
  app.add_flag("--tls-optional", line.tls_optional,
               "let in nodes and clients without TLS as well, while a cluster is switched to it");
}

void describe_access(CLI::App& app, serve_line& line) {
  app
    .add_option("--tokens-file", line.tokens_file,
                "file with 'caller TOKEN' or 'operator TOKEN' in each line, for HTTP on the peer "
                "port and on --admin, but not on --client")
    ->type_name("FILE");
  app
    .add_option("--allow-origins", line.allow_origins,
                "origins of web pages that may call exposed messages: https://HOST,… or *")
    ->type_name("LIST");
}

void describe_operating(CLI::App& app, serve_line& line) {
  app
    .add_option("--zone", line.zone,
                "this node's rack or data center; groups are spread over the zones")
    ->type_name("NAME");
  app
    .add_option(
      "--admin", line.admin,
      "another port, without encryption, for probes and metrics, and with a token for the "
      "other pages of the peer port; :PORT is at the host where the node listens for "
      "peers")
    ->type_name("HOST:PORT");
  app
    .add_option("--log-level", line.log_level,
                "which log lines are written: error, warning, info or debug [default info]")
    ->type_name("LEVEL");
  app
    .add_option("--peer-transport", line.peer_transport,
                "how this node connects to the others: tcp, or through reverse proxies by http "
                "(a WebSocket) or grpc [default tcp]")
    ->type_name("KIND");
}

void take_tls(const serve_line& line, const CLI::App& app, caucus::node_options& into) {
  for (const auto& [told, member] :
       {std::pair{&line.tls_cert, &into.tls_cert}, std::pair{&line.tls_key, &into.tls_key},
        std::pair{&line.tls_ca, &into.tls_ca}})
    if (!told->empty())
      *member = *told;
  if (app.count("--tls-optional") > 0) // The cluster's file may say it, too.
    into.tls_optional = line.tls_optional;
  if (app.count("--insecure") > 0)
    into.insecure = line.insecure;
}

} // namespace

void describe_node(CLI::App& app, serve_line& line) {
  app
    .add_option("--members", line.members,
                "peer addresses of all nodes, including this one, in any order: "
                "1=HOST:PORT,2=HOST:PORT,…")
    ->type_name("LIST");
  app
    .add_option("--cluster", line.cluster_file,
                "JSON file with cluster name, members and options, the same for all nodes")
    ->type_name("FILE");
  app
    .add_option("--cluster-name", line.cluster_name,
                "name of the cluster; nodes of other clusters are refused")
    ->type_name("NAME");
  app
    .add_option("--listen", line.listen,
                "address to listen on for peers, if it isn't this node's address in --members")
    ->type_name("HOST:PORT");
  app.add_flag(
    "--join", line.join,
    "start a new node of a running cluster; it waits until add-member adds it, and finds "
    "the other nodes by --members");
  app
    .add_option("--join-at", line.join_at,
                "addresses of the cluster's nodes, the same list on all of them; needs no --id and "
                "no --members; a new cluster waits for 'caucus init'")
    ->type_name("HOST:PORT,…");
  app
    .add_option("--advertise", line.advertise,
                "with --join-at: where others reach this node, if not where it listens")
    ->type_name("HOST:PORT");
  describe_tls(app, line);
  describe_access(app, line);
  describe_operating(app, line);
  describe_beginnings(app, line);
  auto table = caucus::option_table();
  line.settings.resize(table.size());
  for (size_t i = 0; i < table.size(); ++i)
    app
      .add_option("--" + std::string{table[i].name}, line.settings[i],
                  help_of(table[i], line.defaults))
      ->type_name(is_switch(table[i]) ? "BOOL" : "N")
      ->group("Tuning");
}

caucus::endpoint or_peer_host(caucus::endpoint address, const caucus::node_options& node) {
  if (!address.host.empty())
    return address;
  if (!node.listen.host.empty())
    address.host = node.listen.host;
  else if (node.advertise)
    address.host = node.advertise->host;
  else if (node.members.contains(node.id))
    address.host = node.members.at(node.id).host;
  for (auto peer = node.join_at.begin(); address.host.empty() && peer != node.join_at.end(); ++peer)
    if (auto host = caucus::transport::own_host_towards(*peer))
      address.host = *std::move(host);
  return caucus::or_loopback(address);
}

bool is_reachable_from_elsewhere(const caucus::endpoint& address) {
  return caucus::transport::locate(address) != caucus::transport::locality::loopback;
}

serve_options to_options(const serve_line& line, const CLI::App& app, const std::string& group) {
  serve_options options;
  auto& node = options.node;
  node = line.defaults;
  // The file is for all members; what is said here is for this one and wins.
  if (!line.cluster_file.empty())
    or_throw(caucus::read_cluster_file(node, line.cluster_file));
  node.id = caucus::node_id{line.id};
  if (app.count("--join-at") > 0 || !line.join_at.empty()) {
    or_throw(caucus::set_option(node, "join-at", line.join_at));
    node.members.clear();
    node.join_groups = true;
  }
  if (app.count("--advertise") > 0 || !line.advertise.empty())
    or_throw(caucus::set_option(node, "advertise", line.advertise));
  if (app.count("--cluster-name"))
    node.cluster = line.cluster_name;
  if (app.count("--members") || !line.members.empty())
    node.members = or_throw(caucus::parse_members(line.members));
  if (node.members.empty() && node.join_at.empty())
    throw std::invalid_argument{
      "--members is missing: list all nodes, 1=HOST:PORT,2=HOST:PORT,…, or give a "
      "--cluster file that lists them"};
  if (!line.listen.empty())
    node.listen = or_throw(caucus::parse_endpoint(line.listen), "--listen: ");
  options.client = or_peer_host(or_throw(caucus::parse_endpoint(line.client), "--client: "), node);
  node.data_directory = line.data;
  node.join = line.join;
  node.restore_file = line.restore;
  node.restore_group = group;
  node.force_new_cluster = line.force_new_cluster;
  node.force_again = line.force_again;
  node.require_state = line.require_state;
  node.require_empty = line.require_empty;
  take_tls(line, app, node);
  for (const auto& [name, text] :
       {std::pair{"admin", &line.admin}, std::pair{"log-level", &line.log_level},
        std::pair{"peer-transport", &line.peer_transport},
        std::pair{"secret-file", &line.secret_file}, std::pair{"tls-hosts", &line.tls_hosts},
        std::pair{"tokens-file", &line.tokens_file},
        std::pair{"allow-origins", &line.allow_origins}, std::pair{"zone", &line.zone},
        std::pair{"witness-directory", &line.witness_directory},
        std::pair{"accept-change", &line.accept_change}})
    if (app.count(std::string{"--"} + name) > 0)
      or_throw(caucus::set_option(node, name, *text));
  if (!line.begin_anew.empty())
    node.begin_anew.insert(line.begin_anew);
  auto table = caucus::option_table();
  for (size_t i = 0; i < table.size(); ++i)
    if (app.count("--" + std::string{table[i].name}))
      or_throw(caucus::set_option(node, table[i].name, line.settings[i]));
  options.has_insecure_clients =
    line.insecure_clients || protection_of(node) == caucus::port_protection::none;
  return options;
}

} // namespace serving
