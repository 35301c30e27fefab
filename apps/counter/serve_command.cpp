// One node of the counter, which runs until SIGTERM or SIGINT.

#include "apps/counter/commands.hpp"
#include "apps/serving/daemon.hpp"
#include "apps/serving/number_option.hpp"
#include "apps/serving/serve_line.hpp"

#include <iostream>

namespace counter {

namespace {

constexpr auto group_name = "counter";

void serve(const serving::serve_options& options) {
  auto reserved_ports = serving::prepare(options.node, {{"--client", options.client}});
  if (!reserved_ports)
    throw failure{1, reserved_ports.reason().what};
  if (!options.has_insecure_clients && serving::is_reachable_from_elsewhere(options.client))
    throw failure{1, "other machines can reach --client " + to_string(options.client)
                       + ", where anybody can read and change everything: give it an address on "
                         "loopback, or add --insecure-clients"};
  system_config config;
  caf::actor_system system{config};
  auto node = serving::start(system, options.node);
  if (!node && node.reason().code == caucus::errc::stopping)
    return;
  if (!node)
    throw failure{1, node.reason().what};

  const counter_actor counter = node->spawn_replicated(group_name, make_counter());
  if (const auto group = node->group(group_name); !group) {
    node->stop();
    throw failure{1, group.reason().what};
  }
  // The published handle also answers the messages of its group, which the operators' commands use.
  const auto port = system.middleman().publish(
    counter, options.client.port, options.client.host.c_str(), true /* SO_REUSEADDR */);
  if (!port) {
    node->stop();
    throw failure{1, "can't serve clients at " + to_string(options.client) + ": "
                       + caucus::render(system, port.error())};
  }
  reserved_ports->clear();
  std::cout << "node " << node->id().value() << " of cluster " << options.node.cluster << ": peers "
            << to_string(node->peer_endpoint()) << ", clients "
            << to_string(caucus::endpoint{options.client.host, *port}) << ", data "
            << options.node.data_directory << std::endl;

  const auto health = serving::wait_for_end(*node);
  serving::stop(*node, options.node);
  if (!health.healthy)
    throw failure{1, "the node has failed: " + health.reason};
}

} // namespace

void add_serve_command(CLI::App& app) {
  const auto line = std::make_shared<serving::serve_line>();
  auto* command = app.add_subcommand("serve", "run one node");
  serving::add_number(*command, "--id", "N", line->id,
                      "id of this node in the list of members; not with --join-at");
  serving::add_text(*command, "--client", "HOST:PORT", line->client,
                    "address for clients; they speak CAF's protocol, which has no authentication: "
                    "use a loopback address or a trusted network")
    ->required();
  serving::add_text(*command, "--data", "DIR", line->data, serving::data_help)->required();
  serving::describe_node(*command, *line);
  command->callback([line, command] {
    if (line->id == 0 && line->join_at.empty())
      throw CLI::RequiredError{"--id"};
    serve(to_options(*line, *command, group_name));
  });
}

} // namespace counter
