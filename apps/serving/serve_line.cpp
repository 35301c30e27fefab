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

/// Adds an option whose text goes to `caucus::set_option`. `name` has no dashes.
CLI::Option* add_setting(CLI::App& app, serve_line& line, const std::string& name, const char* type,
                         const std::string& help) {
  return app.add_option("--" + name, line.settings[name], help)->type_name(type);
}

/// What a node begins with when something is lost, or is to be there.
void describe_beginnings(CLI::App& app, serve_line& line) {
  add_text(app, "--restore", "FILE", line.restore,
           "start a new cluster from this backup, in an empty directory; give the same file to all "
           "members, at their first start only");
  app.add_flag("--force-new-cluster", line.force_new_cluster,
               "start a new cluster from this directory, with this node as its only member; use it "
               "once, if the other nodes are lost for good; data that only they had is lost");
  add_number(app, "--force-again", "N", line.force_again,
             "with --force-new-cluster: do it again after start N of this node did it, because "
             "its new members are lost as well; the log names N");
  app.add_flag("--require-state", line.require_state,
               "refuse to start with an empty directory, as when its volume isn't mounted");
  app.add_flag("--require-empty", line.require_empty,
               "refuse to start with a directory that has state");
  add_setting(app, line, "witness-directory", "DIR",
              "where a lone node notes that it has had data; with none, its first start needs "
              "'caucus init' [default: in the user's state directory]");
  add_text(app, "--begin-anew", "GROUP@N", line.begin_anew,
           "discard the data of a damaged group; the error message gives the value");
  add_setting(app, line, "accept-change", "CODE,…",
              "accept changes of the program that were refused; the error messages give the codes");
}

void describe_tls(CLI::App& app, serve_line& line) {
  add_setting(app, line, "secret-file", "FILE",
              "file with the cluster's secret, from 'caucus secret'; encrypts the peer port");
  add_setting(app, line, "tls-hosts", "HOST,…",
              "further names for the certificate that the node issues from the secret");
  app.add_flag("--insecure", line.insecure,
               "no secret and no TLS: whoever reaches a port can read and change everything");
  app.add_flag("--insecure-clients", line.insecure_clients,
               "clients need no credentials, also on an address that other machines can reach");
  add_text(app, "--tls-cert", "FILE", line.tls_cert,
           "PEM file with this node's certificate; encrypts the peer port");
  add_text(app, "--tls-key", "FILE", line.tls_key, "PEM file with the key of that certificate");
  add_text(app, "--tls-ca", "FILE", line.tls_ca,
           "PEM file with the authorities that certify the cluster");
  app.add_flag("--tls-optional", line.tls_optional,
               "let in nodes and clients without TLS as well, while a cluster is switched to it");
}

void describe_access(CLI::App& app, serve_line& line) {
  add_setting(app, line, "tokens-file", "FILE",
              "file with 'caller TOKEN' or 'operator TOKEN' in each line, for HTTP on the peer "
              "port and on --admin, but not on --client");
  add_setting(app, line, "allow-origins", "LIST",
              "origins of web pages that may call exposed messages: https://HOST,… or *");
}

void describe_operating(CLI::App& app, serve_line& line) {
  add_setting(app, line, "zone", "NAME",
              "this node's rack or data center; groups are spread over the zones");
  add_setting(app, line, "admin", "HOST:PORT",
              "another port, without encryption, for probes and metrics, and with a token for the "
              "other pages of the peer port; :PORT is at the host where the node listens for "
              "peers");
  add_setting(app, line, "log-level", "LEVEL",
              "which log lines are written: error, warning, info or debug [default info]");
  add_setting(app, line, "peer-transport", "KIND",
              "how this node connects to the others: tcp, or through reverse proxies by http "
              "(a WebSocket) or grpc [default tcp]");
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

CLI::Option* add_text(CLI::App& app, const char* name, const char* type, std::string& value,
                      const std::string& help) {
  return app.add_option(name, value, help)->type_name(type);
}

void describe_node(CLI::App& app, serve_line& line) {
  add_text(app, "--members", "LIST", line.members,
           "peer addresses of all nodes, including this one, in any order: "
           "1=HOST:PORT,2=HOST:PORT,…");
  add_text(app, "--cluster", "FILE", line.cluster_file,
           "JSON file with cluster name, members and options, the same for all nodes");
  add_text(app, "--cluster-name", "NAME", line.cluster_name,
           "name of the cluster; nodes of other clusters are refused");
  add_text(app, "--listen", "HOST:PORT", line.listen,
           "address to listen on for peers, if it isn't this node's address in --members");
  app.add_flag(
    "--join", line.join,
    "start a new node of a running cluster; it waits until add-member adds it, and finds "
    "the other nodes by --members");
  add_text(app, "--join-at", "HOST:PORT,…", line.join_at,
           "addresses of the cluster's nodes, the same list on all of them; needs no --id and "
           "no --members; a new cluster waits for 'caucus init'");
  add_text(app, "--advertise", "HOST:PORT", line.advertise,
           "with --join-at: where others reach this node, if not where it listens");
  describe_tls(app, line);
  describe_access(app, line);
  describe_operating(app, line);
  describe_beginnings(app, line);
  for (const auto& option : caucus::option_table())
    add_setting(app, line, std::string{option.name}, is_switch(option) ? "BOOL" : "N",
                help_of(option, line.defaults))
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
  for (const auto& [name, text] : line.settings)
    if (app.count("--" + name) > 0)
      or_throw(caucus::set_option(node, name, text));
  if (!line.begin_anew.empty())
    node.begin_anew.insert(line.begin_anew);
  options.has_insecure_clients =
    line.insecure_clients || protection_of(node) == caucus::port_protection::none;
  return options;
}

} // namespace serving
