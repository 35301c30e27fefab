#include "apps/kv/server/serve_arguments.hpp"

#include "apps/kv/etcd_flags/flag_table.hpp"
#include "apps/kv/etcd_flags/invocation.hpp"
#include "apps/kv/etcd_flags/shared_flags.hpp"
#include "apps/kv/fail.hpp"
#include "apps/kv/http_address.hpp"
#include "apps/kv/server/etcd_named_options.hpp"
#include "apps/kv/server/foreign_options.hpp"
#include "apps/kv/server/kubernetes_pod.hpp"
#include "apps/kv/server/member_names.hpp"
#include "apps/kv/server/similar_option.hpp"
#include "apps/serving/daemon.hpp"
#include "apps/serving/number_option.hpp"
#include "apps/serving/option_file.hpp"

#include <filesystem>
#include <stdexcept>

namespace kv {

namespace {

using serving::add_number;
using serving::add_text;

constexpr uint16_t default_client_port = 7777;

std::string with_port(const std::string& address, uint16_t port) {
  return address.substr(0, address.rfind(':') + 1) + std::to_string(port);
}

void apply_node_list(serve_arguments& arguments) {
  constexpr size_t list_bytes_max = size_t{1} << 20;
  const auto file = caucus::saved_text::read(arguments.node_list_file, list_bytes_max);
  if (!file)
    throw std::invalid_argument{"can't read --cluster-config-path " + arguments.node_list_file
                                + ": " + file.reason().what};
  const auto nodes = read_node_list(*file);
  if (!nodes)
    throw std::invalid_argument{arguments.node_list_file + ": " + nodes.reason().what};
  std::string names;
  bool is_listed = false;
  for (const auto& listed : *nodes) {
    names += (names.empty() ? "" : ", ") + listed.name;
    is_listed = is_listed || listed.id == arguments.node.id;
    arguments.node.members +=
      (arguments.node.members.empty() ? "" : ",") + std::to_string(listed.id) + '=' + listed.peer;
    if (listed.id == arguments.node.id && arguments.node.client.empty())
      arguments.node.client = listed.client;
  }
  if (!is_listed)
    throw std::invalid_argument{"--id " + arguments.id + " is not in " + arguments.node_list_file
                                + ", which has " + names};
}

void describe_other_spellings(CLI::App& app, serve_arguments& arguments) {
  constexpr auto group = "Other spellings";
  add_text(
    app, "--cluster-config-path", "FILE", arguments.node_list_file,
    "JSON file with all nodes, [{\"node_id\", \"rpc_url\", \"api_url\"}, …], instead of "
    "--members and --client; --log-entry-path and other options of such stores are accepted then")
    ->group(group);
  add_text(app, "--join-mode", "MODE", arguments.join_mode,
           "k8s: this is a pod of a StatefulSet, whose name gives --join-at and --advertise; "
           "cluster-file: the nodes are in --cluster-config-path")
    ->group(group);
  add_number(app, "--api-port", "PORT", arguments.api_port,
             "port for clients, instead of that in --client")
    ->group(group);
  add_number(app, "--rpc-port", "PORT", arguments.rpc_port,
             "port for peers, instead of that in --listen")
    ->group(group);
  add_number(app, "--election-timeout", "MS", arguments.election_timeout_ms,
             "milliseconds without a leader until an election, instead of --tick-ms", 10)
    ->group(group);
}

/// Refuses unknown options. A command line that was written for another store may have some, unless
/// they look like misspellings of ours.
void check_unknown_options(const serve_arguments& arguments, const CLI::App& app) {
  for (const auto& argument : app.remaining()) {
    const auto suggestion = similar_option(app, argument);
    if ((!arguments.node_list_file.empty() || arguments.join_mode == "k8s") && suggestion.empty())
      continue;
    if (const auto refusal = etcd_flags::mixed_flag_refusal(argument); !refusal.empty())
      throw std::invalid_argument{refusal};
    throw std::invalid_argument{"serve doesn't know " + caucus::shown_word(argument)
                                + (suggestion.empty() ? " (see caucus-kv serve --help)"
                                                      : "; did you mean " + suggestion + "?")};
  }
}

caucus::endpoint grpc_address(const std::string& text) {
  const auto address = parse_http_address(text);
  if (!address)
    throw std::invalid_argument{"--grpc: " + address.reason().what};
  return *address;
}

/// Derives the addresses of a pod from its name.
void configure_as_pod(serve_arguments& arguments, const CLI::App& app) {
  constexpr uint16_t default_peer_port = 7101;
  for (const auto* option : {"--join-at", "--advertise", "--members"})
    if (app.count(option) > 0)
      throw std::invalid_argument{
        "--join-mode k8s takes the addresses from the pod's name: leave out "
        + std::string{option}};
  const auto pod = pod_name::of_this_host();
  if (!pod)
    throw std::invalid_argument{"--join-mode k8s: " + pod.reason().what};
  if (app.count("--id") > 0)
    warn("--id is ignored with --join-mode k8s: the cluster gives each pod its id");
  auto& node = arguments.node;
  auto listen = caucus::parse_endpoint(node.listen.empty() ? ":0" : node.listen);
  if (!listen)
    throw std::invalid_argument{"--listen: " + listen.reason().what};
  if (listen->host.empty())
    listen->host = "0.0.0.0";
  if (arguments.rpc_port != 0 || listen->port == 0)
    listen->port = arguments.rpc_port != 0 ? arguments.rpc_port : default_peer_port;
  node.listen = to_string(*listen);
  node.join_at = pod->founders(listen->port);
  node.advertise = pod->own_address(listen->port);
  if (node.client.empty())
    node.client = with_port(node.listen, default_client_port);
  arguments.node_list_file.clear(); // Other stores name a folder with the pod's labels there.
  arguments.rpc_port = 0;
}

/// Whether the node runs as a pod. A file that lists the nodes overrides any mode, with a warning.
bool is_pod(const serve_arguments& arguments) {
  if (arguments.join_mode.empty() || arguments.join_mode == "cluster-file")
    return false;
  std::error_code ignored;
  if (!arguments.node_list_file.empty()
      && std::filesystem::is_regular_file(arguments.node_list_file, ignored)) {
    warn("--join-mode=" + arguments.join_mode
         + " is ignored: --cluster-config-path lists the nodes");
    return false;
  }
  if (arguments.join_mode != "k8s")
    throw std::invalid_argument{"--join-mode is '" + arguments.join_mode
                                + "'; expected k8s or cluster-file"};
  return true;
}

std::optional<store_limits> given_limits(const serve_arguments& arguments) {
  if (arguments.space_mib + arguments.history_mib + arguments.history_seconds == 0)
    return std::nullopt;
  store_limits limits;
  if (arguments.space_mib != 0)
    limits.bytes_max = arguments.space_mib << 20;
  if (arguments.history_mib != 0)
    limits.history_bytes_max = arguments.history_mib << 20;
  if (arguments.history_seconds != 0)
    limits.history_ms = static_cast<int64_t>(arguments.history_seconds) * 1000;
  return limits;
}

store_options read_options(serve_arguments arguments, const CLI::App& app) {
  check_unknown_options(arguments, app);
  foreign_options foreign{app.remaining()};
  const bool runs_as_pod = is_pod(arguments);
  if (runs_as_pod)
    configure_as_pod(arguments, app);
  auto& node = arguments.node;
  const bool joins = !node.join_at.empty();
  node.id = runs_as_pod || (joins && app.count("--id") == 0) ? 0 : id_for_name(arguments.id);
  node.members = with_numeric_ids(node.members);
  if (!arguments.node_list_file.empty())
    apply_node_list(arguments);
  if (node.client.empty())
    node.client = "127.0.0.1:" + std::to_string(default_client_port);
  if (arguments.api_port != 0)
    node.client = with_port(node.client, arguments.api_port);
  if (node.data.empty())
    node.data = foreign.take_data_directory("caucus-kv-" + (joins ? "joined" : arguments.id));
  if (app.count("--members") && node.members.empty())
    throw std::invalid_argument{"--members is empty: list all nodes, 1=HOST:PORT,2=HOST:PORT,…"};
  if (node.members.empty() && node.cluster_file.empty() && !joins) // A cluster of one.
    node.members = std::to_string(node.id) + "=127.0.0.1:" + std::to_string(arguments.rpc_port);
  auto& defaults = node.defaults;
  if (arguments.election_timeout_ms != 0) {
    defaults.election_ticks = 10;
    defaults.tick_ms = arguments.election_timeout_ms / defaults.election_ticks;
  }
  const auto served = serving::to_options(node, app, group_name);
  store_options options{.node = served.node, .listeners = {{"--client", served.client}}};
  options.is_pod = runs_as_pod;
  options.has_insecure_clients = served.has_insecure_clients;
  options.root_password_file = arguments.root_password_file;
  auto& node_options = options.node;
  foreign.take_timeouts(node_options, app);
  for (const auto& warning : foreign.warnings())
    warn(warning);
  if (arguments.rpc_port != 0 && !node_options.members.contains(node_options.id) && joins)
    warn("--rpc-port is ignored with --join-at: use --listen");
  if (arguments.answer_mib != 0)
    options.answer_bytes_max = arguments.answer_mib << 20;
  if (arguments.rpc_port != 0 && node_options.members.contains(node_options.id))
    node_options.listen = {node_options.listen.host.empty()
                             ? node_options.members.at(node_options.id).host
                             : node_options.listen.host,
                           arguments.rpc_port};
  if (app.count("--grpc") > 0)
    options.listeners.push_back(
      {"--grpc", serving::or_peer_host(grpc_address(arguments.grpc), node_options)});
  options.limits = given_limits(arguments);
  apply_etcd_named_options(app, options);
  return options;
}

} // namespace

serve_arguments::serve_arguments() { node.defaults = etcd_flags::store_node_defaults(); }

void describe_serve(CLI::App& app, serve_arguments& arguments) {
  app.allow_extras();
  app.footer(
    "Instead of these options, a node takes etcd's flags (see caucus-kv --name a --help):\n"
    + etcd_flags::list_flags(etcd_flags::treatment::used));
  add_text(app, "--config", "FILE", arguments.config_file,
           "file with options, NAME = VALUE on each line; the command line wins over it");
  add_text(app, "--id", "ID", arguments.id,
           "id of this node in the list of members: a number, or a text that stands for one "
           "[default 1]");
  add_text(app, "--client", "HOST:PORT", arguments.node.client,
           "address for clients, with gRPC and HTTP; unless it is on loopback, it needs users, "
           "--trusted-ca-file or --insecure-clients [default 127.0.0.1:7777]");
  add_text(app, "--root-password-file", "FILE", arguments.root_password_file,
           "turn authentication on, and create the user root with this password if it is new");
  add_text(app, "--grpc", "HOST:PORT", arguments.grpc,
           "a second address for clients, which gRPC clients find in the list of members "
           "[default: none]");
  add_text(app, "--data", "DIR", arguments.node.data,
           std::string{serving::data_help}
             + " [default caucus-kv-ID; with --join-at, caucus-kv-joined]");
  add_number(app, "--space-mib", "N", arguments.space_mib,
             "size limit of keys and values, for the whole cluster [default 2048]");
  add_number(app, "--history-mib", "N", arguments.history_mib,
             "size limit of replaced and deleted values, for the whole cluster [default 64]");
  add_number(app, "--history-seconds", "N", arguments.history_seconds,
             "how long old revisions can be read, for the whole cluster [default 300]");
  add_number(app, "--answer-mib", "N", arguments.answer_mib,
             "size limit of one answer of this node [default 256]", 2, 2047);
  describe_etcd_named_options(app);
  describe_other_spellings(app, arguments);
  serving::describe_node(app, arguments.node);
}

store_options to_options(serve_arguments& arguments, CLI::App& app) {
  if (app.count("--config") == 0)
    return read_options(arguments, app);
  serving::option_file file{arguments.config_file};
  file.apply(app);
  try {
    auto options = read_options(arguments, app);
    if (const auto valid = serving::validate(options.node, options.for_clients()); !valid)
      throw std::invalid_argument{valid.reason().what};
    return options;
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument{file.locate(error.what())};
  }
}

} // namespace kv
