#include "apps/kv/server/store_line.hpp"

#include "apps/kv/http_address.hpp"
#include "apps/kv/server/foreign_options.hpp"
#include "apps/kv/server/grpc_port.hpp"
#include "apps/kv/server/kubernetes_pod.hpp"
#include "apps/kv/server/member_names.hpp"
#include "apps/serving/daemon.hpp"
#include "apps/serving/number_option.hpp"
#include "apps/serving/option_file.hpp"

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <numeric>
#include <stdexcept>

namespace kv {

namespace {

using serving::whole_number;

constexpr uint16_t default_client_port = 7777;

void warn(const std::string& warning) { std::cerr << "caucus-kv: " << warning << std::endl; }

std::string with_port(const std::string& address, uint16_t port) {
  return address.substr(0, address.rfind(':') + 1) + std::to_string(port);
}

void read_list(store_line& line) {
  constexpr size_t list_bytes_max = size_t{1} << 20;
  const auto file = caucus::saved_text::read(line.node_list, list_bytes_max);
  if (!file)
    throw std::invalid_argument{"can't read --cluster-config-path " + line.node_list + ": "
                                + file.reason().what};
  const auto nodes = read_node_list(*file);
  if (!nodes)
    throw std::invalid_argument{line.node_list + ": " + nodes.reason().what};
  std::string names;
  bool is_listed = false;
  for (const auto& x : *nodes) {
    names += (names.empty() ? "" : ", ") + x.name;
    is_listed = is_listed || x.id == line.node.id;
    line.node.members +=
      (line.node.members.empty() ? "" : ",") + std::to_string(x.id) + '=' + x.peer;
    if (x.id == line.node.id && line.node.client.empty())
      line.node.client = x.client;
  }
  if (!is_listed)
    throw std::invalid_argument{"--id " + line.id + " is not in " + line.node_list + ", which has "
                                + names};
}

void describe_other_spellings(CLI::App& app, store_line& line) {
  constexpr auto group = "Other spellings";
  app
    .add_option(
      "--cluster-config-path", line.node_list,
      "JSON file with all nodes, [{\"node_id\", \"rpc_url\", \"api_url\"}, …], instead of "
      "--members and --client; --log-entry-path and other options of such stores are accepted then")
    ->type_name("FILE")
    ->group(group);
  app
    .add_option("--join-mode", line.join_mode,
                "k8s: this is a pod of a StatefulSet, whose name gives --join-at and --advertise; "
                "cluster-file: the nodes are in --cluster-config-path")
    ->type_name("MODE")
    ->group(group);
  app.add_option("--api-port", line.api_port, "port for clients, instead of that in --client")
    ->type_name("PORT")
    ->transform(whole_number<uint16_t>(1))
    ->group(group);
  app.add_option("--rpc-port", line.rpc_port, "port for peers, instead of that in --listen")
    ->type_name("PORT")
    ->transform(whole_number<uint16_t>(1))
    ->group(group);
  app
    .add_option("--election-timeout", line.election_timeout_ms,
                "milliseconds without a leader until an election, instead of --tick-ms")
    ->type_name("MS")
    ->transform(whole_number<uint64_t>(10))
    ->group(group);
}

/// How many letters have to be added, left out or changed to make one of the other.
size_t distance(std::string_view a, std::string_view b) {
  std::vector<size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), size_t{0});
  for (size_t i = 0; i < a.size(); ++i) {
    auto diagonal = std::exchange(row[0], i + 1);
    for (size_t j = 0; j < b.size(); ++j)
      diagonal = std::exchange(
        row[j + 1], std::min({row[j] + 1, row[j + 1] + 1, diagonal + (a[i] == b[j] ? 0U : 1U)}));
  }
  return row.back();
}

/// The option that this may be meant to be; empty if none is like it.
std::string similar_option(const CLI::App& app, std::string_view wrong) {
  wrong = wrong.substr(0, wrong.find('='));
  for (const auto* option : app.get_options())
    if (auto name = option->get_name(); distance(name, wrong) <= 2)
      return name;
  return {};
}

/// Who writes a list of nodes may come from another store with options of its own. Else they are
/// mistakes.
void check_extras(const store_line& line, const CLI::App& app) {
  for (const auto& x : app.remaining()) {
    const auto meant = similar_option(app, x);
    if ((line.node_list.empty() && line.join_mode != "k8s") || !meant.empty())
      throw std::invalid_argument{
        "serve doesn't know " + x
        + (meant.empty() ? " (see caucus-kv serve --help)" : "; did you mean " + meant + "?")};
  }
}

caucus::endpoint grpc_address(const std::string& text) {
  if (!grpc_port::is_built_in())
    throw std::invalid_argument{
      "--grpc: this program was built without gRPC; install libgrpc++-dev and build it again"};
  const auto address = parse_http_address(text);
  if (!address)
    throw std::invalid_argument{"--grpc: " + address.reason().what};
  return *address;
}

/// Derives the addresses of a pod from its name.
void configure_as_pod(store_line& line, const CLI::App& app) {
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
  auto& node = line.node;
  auto listen = caucus::parse_endpoint(node.listen.empty() ? ":0" : node.listen);
  if (!listen)
    throw std::invalid_argument{"--listen: " + listen.reason().what};
  if (listen->host.empty())
    listen->host = "0.0.0.0";
  if (line.rpc_port != 0 || listen->port == 0)
    listen->port = line.rpc_port != 0 ? line.rpc_port : default_peer_port;
  node.listen = to_string(*listen);
  node.join_at = pod->founders(listen->port);
  node.advertise = pod->own_address(listen->port);
  if (node.client.empty())
    node.client = with_port(node.listen, default_client_port);
  line.node_list.clear(); // Other stores name a folder with the pod's labels there.
  line.rpc_port = 0;
}

/// Whether the node is a pod. A list of nodes wins over any mode, with a warning.
bool is_pod(const store_line& line) {
  if (line.join_mode.empty() || line.join_mode == "cluster-file")
    return false;
  std::error_code ignored;
  if (!line.node_list.empty() && std::filesystem::is_regular_file(line.node_list, ignored)) {
    warn("--join-mode=" + line.join_mode + " is ignored: --cluster-config-path lists the nodes");
    return false;
  }
  if (line.join_mode != "k8s")
    throw std::invalid_argument{"--join-mode is '" + line.join_mode
                                + "'; expected k8s or cluster-file"};
  return true;
}

store_options read_options(store_line line, const CLI::App& app) {
  check_extras(line, app);
  foreign_options foreign{app.remaining()};
  const bool runs_as_pod = is_pod(line);
  if (runs_as_pod)
    configure_as_pod(line, app);
  auto& node = line.node;
  const bool joins = !node.join_at.empty();
  node.id = runs_as_pod || (joins && app.count("--id") == 0) ? 0 : node_number(line.id);
  node.members = with_numbers(node.members);
  if (!line.node_list.empty())
    read_list(line);
  if (node.client.empty())
    node.client = "127.0.0.1:" + std::to_string(default_client_port);
  if (line.api_port != 0)
    node.client = with_port(node.client, line.api_port);
  if (node.data.empty())
    node.data = foreign.take_data_directory("caucus-kv-" + (joins ? "joined" : line.id));
  if (app.count("--members") && node.members.empty())
    throw std::invalid_argument{"--members is empty: list all nodes, 1=HOST:PORT,2=HOST:PORT,…"};
  if (node.members.empty() && node.cluster_file.empty() && !joins) // Alone.
    node.members = std::to_string(node.id) + "=127.0.0.1:" + std::to_string(line.rpc_port);
  auto& defaults = node.defaults;
  if (line.election_timeout_ms != 0) {
    defaults.election_ticks = 10;
    defaults.tick_ms = line.election_timeout_ms / defaults.election_ticks;
  }
  store_options options{serving::to_options(node, app, group_name), {}, {}};
  options.is_pod = runs_as_pod;
  auto& told = options.serving.node;
  foreign.take_times(told, app);
  for (const auto& warning : foreign.warnings())
    warn(warning);
  if (line.rpc_port != 0 && !told.members.contains(told.id) && joins)
    warn("--rpc-port is ignored with --join-at: use --listen");
  if (line.answer_mib != 0)
    options.answer_bytes_max = line.answer_mib << 20;
  if (line.rpc_port != 0 && told.members.contains(told.id))
    told.listen = {told.listen.host.empty() ? told.members.at(told.id).host : told.listen.host,
                   line.rpc_port};
  if (app.count("--grpc") > 0)
    options.grpc = serving::or_peer_host(grpc_address(line.grpc), told);
  if (line.space_mib + line.history_mib + line.history_s != 0) {
    auto& limits = options.limits.emplace();
    if (line.space_mib != 0)
      limits.bytes_max = line.space_mib << 20;
    if (line.history_mib != 0)
      limits.history_bytes_max = line.history_mib << 20;
    if (line.history_s != 0)
      limits.history_ms = static_cast<int64_t>(line.history_s) * 1000;
  }
  return options;
}

} // namespace

store_line::store_line() {
  node.defaults.proposal_bytes_max = uint64_t{2} << 20; // 1.5 MiB of key and value, and the rest.
  node.defaults.proposal_timeout_ms = 5000;
}

void describe_serve(CLI::App& app, store_line& line) {
  app.allow_extras();
  app
    .add_option("--config", line.config,
                "file with options, NAME = VALUE on each line; the command line wins over it")
    ->type_name("FILE");
  app
    .add_option("--id", line.id,
                "id of this node in the list of members: a number, or a text that stands for one "
                "[default 1]")
    ->type_name("ID");
  app
    .add_option(
      "--client", line.node.client,
      "address for clients, who speak HTTP without authentication: use a loopback address "
      "or a trusted network [default 127.0.0.1:7777]")
    ->type_name("HOST:PORT");
  app
    .add_option("--grpc", line.grpc,
                "address for clients of etcd's gRPC API, such as etcdctl; also without "
                "authentication [default: none]")
    ->type_name("HOST:PORT");
  app
    .add_option("--data", line.node.data,
                std::string{serving::data_help}
                  + " [default caucus-kv-ID; with --join-at, caucus-kv-joined]")
    ->type_name("DIR");
  app
    .add_option("--space-mib", line.space_mib,
                "size limit of keys and values, for the whole cluster [default 2048]")
    ->type_name("N")
    ->transform(whole_number<uint64_t>(1));
  app
    .add_option("--history-mib", line.history_mib,
                "size limit of replaced and deleted values, for the whole cluster [default 64]")
    ->type_name("N")
    ->transform(whole_number<uint64_t>(1));
  app
    .add_option("--history-seconds", line.history_s,
                "how long old revisions can be read, for the whole cluster [default 300]")
    ->type_name("N")
    ->transform(whole_number<uint64_t>(1));
  app
    .add_option("--answer-mib", line.answer_mib,
                "size limit of one answer of this node [default 256]")
    ->type_name("N")
    ->transform(whole_number<uint64_t>(2))
    ->check(CLI::Range(2, 2047));
  describe_other_spellings(app, line);
  serving::describe_node(app, line.node);
}

store_options to_options(store_line& line, CLI::App& app) {
  if (app.count("--config") == 0)
    return read_options(line, app);
  serving::option_file file{line.config};
  file.apply(app);
  try {
    auto options = read_options(line, app);
    if (const auto valid = serving::validate(options.serving.node, options.for_clients()); !valid)
      throw std::invalid_argument{valid.reason().what};
    return options;
  } catch (const std::invalid_argument& wrong) {
    throw std::invalid_argument{file.locate(wrong.what())};
  }
}

} // namespace kv
