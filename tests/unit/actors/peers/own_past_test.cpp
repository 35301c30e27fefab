#include "actors/peers/own_past.hpp"

#include <doctest/doctest.h>

namespace caucus {

TEST_CASE("a node of another cluster that has fallen silent gives nobody leave to begin anew") {
  own_past past{directory_id{7}, directory_id{7}, {node_id{1}, node_id{2}}, true};
  past.reach(node_id{1});
  past.reach(node_id{2});
  past.note_cluster(node_id{1}, false);
  past.note_cluster(node_id{2}, true);
  past.lose(node_id{1});
  past.lose(node_id{2});
  CHECK(past.reached() == std::set{node_id{1}});
  past.note_cluster(node_id{1}, true); // It was wiped, and has begun with us.
  past.lose(node_id{1});
  CHECK(past.reached().empty());
}

} // namespace caucus
