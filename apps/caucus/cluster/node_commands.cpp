#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/cluster/target_nodes.hpp"
#include "apps/caucus/text/terminal_table.hpp"
#include "base/printable.hpp"

#include <iostream>

namespace caucus_tool {

int run_why(const cluster_options& options) {
  auto client = options.make_client();
  const auto response =
    value_or_throw(client.get(options.group_path() + "/why", cluster_client::diagnosis_timeout));
  if (options.as_json) {
    std::cout << caucus::printable_json(response.text) << '\n';
    return 0;
  }
  std::cout << caucus::printable(string_field(response.fields, "why")) << '\n';
  if (const auto next = string_field(response.fields, "next_step"); !next.empty())
    std::cout << caucus::printable(next) << '\n';
  return 0;
}

int run_log_level(const cluster_options& options) {
  auto client = options.make_client();
  terminal_table table{{"NODE", "LEVEL", "WAS"}};
  int status = 0;
  for (const auto& node : target_nodes(options, client)) {
    const auto response =
      node.address ? require_from_node(
        node.id, client.post_to(*node.address, "/v1/log-level", {{"level", options.level}}))
                   : caucus::result<node_response>{node.address.reason()};
    if (!response) {
      std::cerr << "caucus: node " << node.id << ": " << caucus::printable(response.reason().what)
                << '\n';
      status = std::max(status, cluster_client::may_be_executed(response.reason().code) ? 3 : 1);
    } else if (options.as_json) {
      std::cout << caucus::printable_json(response->text) << '\n';
    } else {
      table.add({std::to_string(node.id), string_field(response->fields, "level"),
                 string_field(response->fields, "was")});
    }
  }
  if (!table.is_empty())
    std::cout << table.text();
  return status;
}

} // namespace caucus_tool
