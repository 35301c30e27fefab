#pragma once

#include "apps/bench/harness/cluster.hpp"

#include <map>

namespace caucus::bench {

/// What clients that ask at a pace have met.
struct load_latencies {
  uint64_t commands = 0;
  double p50_us = 0;
  double p99_us = 0;
  double p999_us = 0;
  double max_us = 0;
  double seconds = 0; ///< How long they were measured.
};

/// Nodes whose groups are opened by name, and loads on some of them (`named_groups` is the other
/// side). A failure says which node answered what.
class named_cluster : public cluster {
public:
  named_cluster(const bench_options& options, const std::string& path);

  void open(uint64_t node, const std::string& group, const std::string& kind);
  /// Waits until all that have the group know who leads it.
  uint64_t leader_of(const std::string& group);
  /// Makes `node` the leader.
  void lead(const std::string& group, uint64_t node);

  /// Up to where the snapshot goes that the node makes then.
  uint64_t snapshot(uint64_t node, const std::string& group);
  /// Waits until the node has a snapshot that goes up to there.
  void receive(uint64_t node, const std::string& group, uint64_t index);
  /// Waits until its machine has come there, by a snapshot or by commands.
  void catch_up(uint64_t node, const std::string& group, uint64_t index);
  /// Waits until all that have the group have executed what its leader has.
  void settle(const std::string& group);

  /// The node's clients begin; they are warm, and measured from now on, when it returns.
  void begin_load(uint64_t node, const std::string& group);
  load_latencies end_load(uint64_t node, const std::string& group);

private:
  std::string load_arguments_;
  std::map<std::string, std::vector<uint64_t>> opened_; ///< The nodes that have each group.
  std::map<std::string, child_process::clock::time_point> loading_since_; ///< By group.
};

} // namespace caucus::bench
