#include "apps/bench/node/named_cluster.hpp"

#include "apps/bench/harness/seconds_since.hpp"

#include <set>
#include <thread>

namespace caucus::bench {

namespace {

using clock = child_process::clock;
/// Of filling a log and of making a large snapshot, too.
constexpr auto request_timeout = std::chrono::minutes(10);
constexpr auto election_wait_max = std::chrono::seconds(60);
constexpr auto status_interval = std::chrono::milliseconds(20);

} // namespace

named_cluster::named_cluster(const bench_options& options, const std::string& path)
  : cluster{options, path, request_timeout},
    load_arguments_{
      std::format("{} {} {}", options.clients.front(), options.payload_bytes, options.rate)} {}

void named_cluster::open(uint64_t node, const std::string& group, const std::string& kind) {
  demand(node, std::format("open {} {}", group, kind), "opened");
  opened_[group].push_back(node);
}

uint64_t named_cluster::leader_of(const std::string& group) {
  for (const auto deadline = clock::now() + election_wait_max; clock::now() < deadline;
       std::this_thread::sleep_for(status_interval)) {
    std::set<uint64_t> leaders;
    for (const auto node : opened_[group]) {
      uint64_t leader = 0;
      demand(node, "status " + group, "status", leader);
      leaders.insert(leader);
    }
    if (leaders.size() == 1 && !leaders.contains(0))
      return *leaders.begin();
  }
  fail("the replicas of {} don't agree who leads", group);
}

void named_cluster::lead(const std::string& group, uint64_t node) {
  std::string last_failure;
  for (const auto deadline = clock::now() + election_wait_max; clock::now() < deadline;) {
    const auto leader = leader_of(group);
    if (leader == node)
      return;
    try {
      demand(leader, std::format("transfer {} {}", group, node), "transferred");
    } catch (const std::runtime_error& failure) { // A transfer may fail, and is tried again.
      last_failure = failure.what();
    }
  }
  fail("node {} didn't become the leader of {}: {}", node, group, last_failure);
}

uint64_t named_cluster::snapshot(uint64_t node, const std::string& group) {
  uint64_t index = 0;
  demand(node, "snapshot " + group, "snapshot", index);
  return index;
}

void named_cluster::receive(uint64_t node, const std::string& group, uint64_t index) {
  demand(node, std::format("receive {} {}", group, index), "received");
}

void named_cluster::catch_up(uint64_t node, const std::string& group, uint64_t index) {
  demand(node, std::format("catch-up {} {}", group, index), "caught-up");
}

void named_cluster::settle(const std::string& group) {
  auto leader = leader_of(group);
  uint64_t applied = 0;
  demand(leader, "status " + group, "status", leader, applied);
  for (const auto node : opened_[group])
    catch_up(node, group, applied);
}

void named_cluster::begin_load(uint64_t node, const std::string& group) {
  demand(node, std::format("load {} {}", group, load_arguments_), "loading");
  loading_since_[group] = clock::now();
}

load_latencies named_cluster::end_load(uint64_t node, const std::string& group) {
  load_latencies x{.seconds = seconds_since(loading_since_[group])};
  demand(node, "unload " + group, "loaded", x.commands, x.p50_us, x.p99_us, x.p999_us, x.max_us);
  return x;
}

} // namespace caucus::bench
