#include "apps/caucus/cluster/asked_nodes.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/page_table.hpp"
#include "apps/caucus/text/printable.hpp"
#include "transport/http/percent.hpp"

#include <iostream>
#include <thread>

namespace caucus_tool {

namespace {

/// A node that answers these asks others first, some of which may be silent.
constexpr std::chrono::milliseconds thoughtful{3000};
/// In a row, after which `--wait` gives up: a node that doesn't answer is as good as stopped.
constexpr int failures_max = 3;

caucus::result<node_answer> ask_about_zone(cluster_client& nodes, const std::string& zone) {
  auto told = nodes.get("/v1/may-stop?zone=" + caucus::http::to_percent(zone), thoughtful);
  if (!told && told.reason().code == caucus::errc::invalid_argument)
    throw failure{2, told.reason().what};
  if (told && text_of(told->fields, "zone") != zone) // It has answered about itself.
    throw failure{3, "the node that was asked runs a release without zones"};
  return told;
}

caucus::result<node_answer> ask_may_stop(const cluster_line& x) {
  auto nodes = x.open();
  if (!x.zone.empty())
    return ask_about_zone(nodes, x.zone);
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
  if (x.node == 0 && x.zone.empty() && (x.nodes.empty() || x.nodes.find(',') != x.nodes.npos))
    throw failure{2,
                  "NODE or --zone is required, unless --nodes is the address of that node alone"};
  constexpr int rounds_per_line = 10;
  for (int round = 0, failures = 0;; ++round) {
    const auto told = ask_may_stop(x);
    // A node that refuses a certificate, or shows a wrong one, may still vote.
    const bool is_running = told || told.reason().code == caucus::errc::identity_mismatch;
    failures = is_running ? 0 : failures + 1;
    if (!told && (!x.waits || failures == failures_max))
      throw failure{3, (x.node == 0 ? "the node" : "node " + std::to_string(x.node))
                         + " doesn't say: " + told.reason().what};
    const bool may_stop = told && truth_of(told->fields, "may_stop");
    if (told && (may_stop || round % rounds_per_line == 0))
      std::cout << (x.as_json ? printable_json(told->text)
                              : printable(text_of(told->fields, "why")))
                << std::endl;
    else if (round % rounds_per_line == 0)
      std::cerr << "caucus: " << printable(told.reason().what) << '\n';
    if (may_stop || !x.waits)
      return may_stop ? 0 : 1;
    std::this_thread::sleep_for(std::chrono::seconds{1});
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
