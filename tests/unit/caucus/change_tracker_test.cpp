#include "apps/caucus/cluster/change_tracker.hpp"

#include <doctest/doctest.h>

TEST_SUITE_BEGIN("caucus/change_tracker");

using caucus_tool::change_tracker;
using caucus_tool::json;
using lines = std::vector<std::string>;

namespace {

json status(const std::map<int, std::string>& states) {
  json nodes = json::array();
  for (const auto& [id, state] : states)
    nodes.push_back({{"node", id},
                     {"address", "host" + std::to_string(id) + ":1"},
                     {"state", state},
                     {"problems", state == "ready" ? json::array() : json::array({"it is off"})}});
  return {{"nodes", nodes}};
}

json group(const char* name, int term, int leader) {
  return {{"group", name}, {"term", term}, {"leader", leader}};
}

} // namespace

TEST_CASE("tells of nodes that go and come") {
  change_tracker tracker;
  CHECK(tracker.update_nodes(status({{1, "ready"}, {2, "silent"}}))
        == lines{"node 2 is silent: it is off"});
  CHECK(tracker.update_nodes(status({{1, "ready"}, {2, "silent"}})).empty());
  CHECK(tracker.update_nodes(status({{1, "ready"}, {2, "ready"}})) == lines{"node 2 is ready"});
  CHECK(tracker.update_nodes(status({{1, "ready"}, {3, "ready"}}))
        == lines{"node 3 is new, at host3:1, ready", "node 2 belongs to the cluster no more"});
}

TEST_CASE("tells of leaders, and not of what a node that is behind still thinks") {
  change_tracker tracker;
  CHECK(tracker.update_groups(json::array({group("a", 1, 1)}))
        == lines{"group a  term 1  leader 1"});
  CHECK(tracker.update_groups(json::array({group("a", 1, 1)})).empty());
  CHECK(tracker.update_groups(json::array({group("a", 2, 0)}))
        == lines{"group a  term 2  leader none"});
  // The election had no winner.
  CHECK(tracker.update_groups(json::array({group("a", 3, 0)})).empty());
  CHECK(tracker.update_groups(json::array({group("a", 3, 3)}))
        == lines{"group a  term 3  leader 3"});
  CHECK(tracker.update_groups(json::array({group("a", 4, 3)}))
        == lines{"group a  term 4  leader 3"});
  CHECK(tracker.update_groups(json::array({group("a", 1, 1)})).empty());
  CHECK(tracker.update_groups({group("a", 4, 3), group("b", 1, 2)})
        == lines{"group b  term 1  leader 2"});
}

TEST_CASE("shows no list of a thousand leaders at its beginning") {
  change_tracker tracker;
  json groups = json::array();
  for (int i = 0; i < 1000; ++i)
    groups.push_back(group(("g" + std::to_string(i)).c_str(), 1, 1));
  CHECK(tracker.update_groups(groups).empty());
  groups[7]["term"] = 2;
  groups[7]["leader"] = 2;
  CHECK(tracker.update_groups(groups) == lines{"group g7  term 2  leader 2"});
}

TEST_SUITE_END();
