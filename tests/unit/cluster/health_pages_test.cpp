// What the pages on health say on a node that has failed, or that has no catalog.

#include "tests/support/lone_exchange.hpp"
#include "tests/unit/cluster/placed_cluster.hpp"

namespace caucus::testing {

namespace {

/// Checks that a node's answer to a GET has this part.
void check_page(virtual_nodes& nodes, uint64_t node, const std::string& target,
                std::string_view part) {
  const auto query = target.find('?');
  const auto exchange = std::make_shared<lone_exchange>(
    http::request{.method = "GET",
                  .path = target.substr(0, query),
                  .query = query == std::string::npos ? "" : target.substr(query + 1)});
  nodes.node_of(node).pages().serve_own(exchange);
  REQUIRE(nodes.run_until([&] { return !exchange->told.body.empty(); }));
  CHECK_MESSAGE(exchange->told.body.contains(part), exchange->told.body);
}

} // namespace

TEST_CASE("health: a node that has failed may stop, but judges no group and no zone") {
  using namespace std::chrono_literals;
  placed_cluster x{3, 1, [](node_options& options) {
                     options.zone = "zone-" + std::to_string(options.id.value());
                   }};
  x.add(x.begin(1, "tally/a"));
  x.pass(10s);
  check_page(x, 2, "/v1/groups/tally%2Fa/why?local", "all 3 voters are well");
  check_page(x, 2, "/v1/may-stop?zone=zone-3", R"("may_stop":true)");

  caf::anon_send_exit(x.node_of(2).parts().storage->wal, caf::exit_reason::kill);
  x.pass(10s);
  REQUIRE_FALSE(x.node_of(2).health().healthy);
  check_page(x, 2, "/v1/health", R"("is_complete":false,"well":0)");
  check_page(x, 2, "/v1/may-stop", "yes: node 2 has failed");
  check_page(x, 2, "/v1/may-stop?zone=zone-3", "no: node 2 can't tell how the groups are");
  check_page(x, 2, "/v1/groups/tally%2Fa/why", R"("error":"stopping")");
  check_page(x, 1, "/v1/may-stop?local", "no: group 'tally/a' would lose its majority");
}

TEST_CASE("health: a lone node has verdicts before it has a catalog") {
  virtual_nodes x{{.nodes = 1, .has_directory = true}};
  REQUIRE(x.start(1).ok());
  x.advance(std::chrono::seconds{5});
  check_page(x, 1, "/v1/health", R"("is_complete":true)");
  check_page(x, 1, "/v1/may-stop", "yes: node 1 votes in no group.");
  check_page(x, 1, "/v1/groups/" + http::to_percent(directory_name) + "/why",
             "needs no catalog yet");
  check_page(x, 1, "/v1/groups/orders/why", "no_such_group");
}

} // namespace caucus::testing
