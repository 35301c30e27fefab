#include "actors/admin/status/cluster_report.hpp"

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

} // namespace caucus::testing
