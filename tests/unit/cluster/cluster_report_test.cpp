#include "actors/admin/status/cluster_report.hpp"

#include "actors/admin/health/catalog_health.hpp"
#include "tests/unit/cluster/placed_cluster.hpp"

namespace caucus::testing {

TEST_CASE("a peer's new disk is reported as soon as it connects, before it is recorded") {
  placed_cluster x{3};
  x.add(x.begin(1, "tally/a"));
  x.advance(std::chrono::seconds{5});
  const auto& parts = x.node_of(1).parts();
  auto view = parts.view();
  view.catalog = &x.books(1);
  const cluster_report report{view, x.books(1)};
  CHECK(report.nodes().find("new disk") == std::string::npos);
  parts.peers->registry->note_up({.node = node_id{2}, .directory = directory_id{77}});
  CHECK(report.nodes().find("new disk of node 2") != std::string::npos);
}

TEST_CASE("a restarted node never says that the cluster has no catalog") {
  placed_cluster x{3};
  x.add(x.begin(1, "tally/a"));
  x.crash(1);
  REQUIRE(x.start(1));
  std::set<std::string> problems;
  do
    problems.insert(catalog_problem(x.node_of(1).parts().view()));
  while (x.step());
  CHECK(problems.contains("this node hasn't found the cluster's catalog yet"));
  for (const auto& problem : problems)
    CHECK(!problem.starts_with("the cluster has no catalog"));
}

} // namespace caucus::testing
