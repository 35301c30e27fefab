#include "apps/caucus/cluster/asked_nodes.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/page_table.hpp"
#include "apps/caucus/text/printable.hpp"

#include <iostream>
#include <thread>

namespace caucus_tool {

namespace {

/// A node that answers these asks others first, some of which may be silent.
constexpr std::chrono::milliseconds thoughtful{3000};
/// In a row, after which `--wait` gives up: a node that doesn't answer is as good as stopped.
constexpr int failures_max = 3;

caucus::result<node_answer> ask_may_stop(const cluster_line& x) {
  auto nodes = x.open();
  if (x.node == 0)
    return nodes.get("/v1/may-stop", thoughtful);
  const auto address = nodes.address_of(x.node);
  if (!address)
    return address.reason();
  return only_from(x.node, nodes.get_from(*address, "/v1/may-stop", thoughtful));
}

} // namespace

int run_why(const cluster_line& x) {
  auto nodes = x.open();
  const auto told = or_fail(nodes.get(x.group_path() + "/why", thoughtful));
  if (x.as_json) {
    std::cout << printable_json(told.text) << '\n';
    return 0;
  }
  std::cout << printable(text_of(told.fields, "why")) << '\n';
  if (const auto next = text_of(told.fields, "next_step"); !next.empty())
    std::cout << printable(next) << '\n';
  return 0;
}

int run_may_stop(const cluster_line& x) {
  if (x.node == 0 && (x.nodes.empty() || x.nodes.find(',') != x.nodes.npos))
    throw failure{2, "NODE is required, unless --nodes is the address of that node alone"};
  std::string printed;
  for (int failures = 0;; std::this_thread::sleep_for(std::chrono::seconds{1})) {
    const auto told = ask_may_stop(x);
    failures = told ? 0 : failures + 1;
    if (failures >= (x.waits ? failures_max : 1))
      throw failure{3, (x.node == 0 ? "the node" : "node " + std::to_string(x.node))
                         + " doesn't say: " + told.reason().what};
    if (!told)
      continue;
    const auto line =
      x.as_json ? printable_json(told->text) : printable(text_of(told->fields, "why"));
    if (std::exchange(printed, line) != line)
      std::cout << line << std::endl;
    if (const bool may_stop = truth_of(told->fields, "may_stop"); may_stop || !x.waits)
      return may_stop ? 0 : 1;
  }
}

int run_log_level(const cluster_line& x) {
  auto nodes = x.open();
  page_table table{{"NODE", "LEVEL", "WAS"}};
  int status = 0;
  for (const auto& node : asked_nodes(x, nodes)) {
    const auto told =
      node.address
        ? only_from(node.id, nodes.post_to(*node.address, "/v1/log-level", {{"level", x.level}}))
        : caucus::result<node_answer>{node.address.reason()};
    if (!told) {
      std::cerr << "caucus: node " << node.id << ": " << printable(told.reason().what) << '\n';
      status = std::max(status, cluster_client::may_be_executed(told.reason().code) ? 3 : 1);
    } else if (x.as_json) {
      std::cout << printable_json(told->text) << '\n';
    } else {
      table.add(
        {std::to_string(node.id), text_of(told->fields, "level"), text_of(told->fields, "was")});
    }
  }
  if (!table.is_empty())
    std::cout << table.text();
  return status;
}

} // namespace caucus_tool
