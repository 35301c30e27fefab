#pragma once

#include "caucus/actor.hpp"
#include "tests/cluster_sim/machines.hpp"
#include "tests/cluster_sim/scenario.hpp"

namespace caucus::cluster_sim {

/// Three nodes that crash, lose their disks and are cut off.
class accident_scenario {
public:
  [[nodiscard]] const std::string& final_log() const { return cluster_.log(); }

protected:
  static constexpr uint64_t node_count = 3;

  accident_scenario(uint64_t seed, tally& counts, program deployed)
    : random_{seed}, counts_{counts}, cluster_{seed, node_count, false, std::move(deployed)} {}

  void cause_accident();
  void heal();
  /// One of the running nodes.
  node pick_node(size_t number);
  /// Returns the status, or 0 without an answer. Node 1 must be running.
  unsigned post_as_operator(const std::string& path, const std::string& query);
  void require_no_stopped_replica() const;
  template <class T>
  response<T> await(const future_response<T>& future) {
    cluster_.settle();
    if (!cluster_.pass_until([&] { return future.is_ready(); }, std::chrono::seconds{120}))
      throw violation{"a request gets no answer"};
    return future.wait();
  }

  rng random_;
  tally& counts_;
  machines cluster_;

private:
  bool has_wiped_ = false;
};

} // namespace caucus::cluster_sim
