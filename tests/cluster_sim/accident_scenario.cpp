#include "tests/cluster_sim/accident_scenario.hpp"
#include "testing/simulated_visit.hpp"

namespace caucus::cluster_sim {

void accident_scenario::heal() {
  cluster_.network().heal_all();
  for (uint64_t key = 1; key <= node_count; ++key)
    if (!cluster_.is_running(key) && !cluster_.try_start(key, key))
      throw violation{"a node doesn't start"};
}

void accident_scenario::cause_accident() {
  const auto key = 1 + random_.below(node_count);
  if (random_.chance(50) || !cluster_.is_running(key) || cluster_.running().size() == 1)
    return heal();
  if (random_.chance(40)) {
    cluster_.network().cut(node_id{key}, node_id{key % node_count + 1});
    ++counts_["cut links"];
    return;
  }
  cluster_.power_off(key);
  ++counts_["power failures"];
  if (random_.chance(30) && !std::exchange(has_wiped_, true)) {
    cluster_.wipe(key);
    ++counts_["wiped disks"];
  }
}

node accident_scenario::pick_node(size_t number) {
  const auto key = *std::next(cluster_.running().begin(),
                              static_cast<ptrdiff_t>(number % cluster_.running().size()));
  return node{cluster_.node_of(key).shared_from_this()};
}

unsigned accident_scenario::post_as_operator(const std::string& path, const std::string& query) {
  const auto visit = std::make_shared<testing::simulated_visit>(
    end_user{.is_trusted = true}, http::request{"POST", path, query}, "");
  cluster_.node_of(1).pages().serve(visit);
  cluster_.pass_until([&] { return visit->is_over(); }, std::chrono::seconds{60});
  return visit->response ? visit->response->status : 0;
}

void accident_scenario::require_no_stopped_replica() const {
  if (cluster_.log().find("event=quarantined") != std::string::npos)
    throw violation{"a replica has stopped"};
}

} // namespace caucus::cluster_sim
