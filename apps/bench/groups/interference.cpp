#include "apps/bench/harness/median.hpp"
#include "apps/bench/harness/run_directory.hpp"
#include "apps/bench/harness/seconds_since.hpp"
#include "apps/bench/measurements.hpp"
#include "apps/bench/node/named_cluster.hpp"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <print>
#include <thread>

namespace caucus::bench {

namespace {

using clock = child_process::clock;
constexpr auto log_poll_interval = std::chrono::milliseconds(5);
/// What is waited for has to come within the run.
constexpr auto finish_limit = std::chrono::minutes(3);
constexpr double collection_ratio_max = 1.3;
constexpr double snapshot_ratio_max = 3;
constexpr double sent_mb_per_s_min = 100;

/// A group's commands alone, then beside what is measured.
struct comparison {
  load_latencies without;
  load_latencies with;

  [[nodiscard]] double ratio() const { return with.p99_us / without.p99_us; }
};

struct turn {
  comparison others;               ///< Of a group that has no part in it.
  std::optional<comparison> own{}; ///< Of the one whose snapshot it is.
  double mb = 0;                   ///< Freed, or sent.
  double seconds = 0;              ///< How long that took.
  double making_s = 0;             ///< Of a snapshot, before it was sent.
  double restoring_s = 0;          ///< By whom it was sent to.

  [[nodiscard]] double ratio() const {
    return own ? std::max(own->ratio(), others.ratio()) : others.ratio();
  }
  [[nodiscard]] double mb_per_s() const { return mb / seconds; }
};

/// The measured group's replicas are on all nodes, and its clients on its leader's.
constexpr const char* measured_group = "measured";

/// Commands alone, then beside `happens`, which says what it took. `own`: a second group that is
/// measured; empty: none.
turn measure_beside(named_cluster& nodes, uint64_t leader, const bench_options& options,
                    const std::string& own, const std::function<void(turn&)>& happens) {
  turn x;
  std::vector<std::pair<std::string, comparison*>> groups{{measured_group, &x.others}};
  if (!own.empty())
    groups.emplace_back(own, &x.own.emplace(comparison{}));
  const auto measure = [&](load_latencies comparison::*into, const auto& meanwhile) {
    for (const auto& [name, told] : groups)
      nodes.begin_load(leader, name);
    meanwhile();
    for (const auto& [name, told] : groups)
      told->*into = nodes.end_load(leader, name);
  };
  measure(&comparison::without,
          [&] { std::this_thread::sleep_for(std::chrono::seconds(options.seconds)); });
  measure(&comparison::with, [&] { happens(x); });
  x.mb = static_cast<double>(options.bytes) / 1e6;
  return x;
}

// -- the log's garbage collector --------------------------------------------------

using segments = std::map<std::string, uint64_t>; ///< Bytes by name.

segments segments_in(const std::string& directory) {
  segments found;
  for (const auto& file : std::filesystem::directory_iterator{directory}) {
    std::error_code gone; // By the collector.
    if (file.path().extension() == ".log")
      if (const auto bytes = file.file_size(gone); !gone)
        found.emplace(file.path().filename(), bytes);
  }
  return found;
}

uint64_t freed_of(const segments& before, const segments& now) {
  uint64_t bytes = 0;
  for (const auto& [name, size] : before)
    bytes += now.contains(name) ? 0 : size;
  return bytes;
}

/// Until each node has freed that many bytes of the segments that it had; one that had freed some
/// before, since it had made a snapshot by itself, all but `kept`.
void wait_until_freed(const named_cluster& nodes, const std::vector<segments>& before,
                      uint64_t bytes, uint64_t kept) {
  std::string told;
  for (const auto deadline = clock::now() + finish_limit; clock::now() < deadline;
       std::this_thread::sleep_for(log_poll_interval)) {
    bool is_done = true;
    told.clear();
    for (const auto node : nodes.ids()) {
      const auto& had = before[node - 1];
      const auto all = freed_of(had, {});
      const auto freed = freed_of(had, segments_in(nodes.directory_of(node)));
      is_done = is_done && freed >= std::min(bytes, all - std::min(all, kept));
      told += std::format("{}{} of {}", told.empty() ? "" : ", ", freed, all);
    }
    if (is_done)
      return;
  }
  fail("the log's garbage wasn't freed in time; bytes by node: {}", told);
}

/// Two groups fill the log; of one nearly all is given up, the other's entries have to be written
/// again.
turn measure_collecting(named_cluster& nodes, const bench_options& options, uint64_t leader) {
  const auto snapshot_on_all = [&] {
    const auto wanted = nodes.snapshot(leader, "passing");
    // A node that is behind can give up only what it has executed.
    for (const auto node : nodes.ids())
      if (node != leader) {
        nodes.catch_up(node, "passing", wanted);
        nodes.snapshot(node, "passing");
      }
  };
  // The collector leaves twice what lives, and two segments.
  const auto kept = options.bytes / 4 + 4 * make_node_options(options).segment_bytes;
  nodes.demand(leader, std::format("fill passing {} staying", options.bytes + kept), "filled");
  snapshot_on_all();
  nodes.demand(leader, "resize passing 1", "resized");
  return measure_beside(nodes, leader, options, {}, [&](turn& x) {
    std::vector<segments> before;
    for (const auto node : nodes.ids())
      before.push_back(segments_in(nodes.directory_of(node)));
    const auto begin = clock::now();
    snapshot_on_all(); // The log goes back to the one before.
    wait_until_freed(nodes, before, options.bytes, kept);
    x.seconds = seconds_since(begin);
  });
}

// -- snapshots --------------------------------------------------------------------

/// The follower opens its replica of a group that the others have compacted, so that it needs the
/// snapshot that is made before.
turn measure_sending(named_cluster& nodes, const bench_options& options, uint64_t leader) {
  const std::string group = "state";
  const auto follower = leader % nodes.size() + 1;
  const auto& kind = options.state;
  const auto resize = [&](uint64_t bytes) {
    nodes.demand(leader, std::format("resize {} {}", group, bytes), "resized");
    nodes.settle(group);
  };
  for (const auto node : nodes.ids())
    if (node != follower)
      nodes.open(node, group, kind);
  nodes.lead(group, leader);
  resize(1);
  nodes.snapshot(leader, group);
  resize(options.bytes);
  // A machine without records has no commands of the kind that are measured.
  const auto own = kind == "sized" ? std::string{} : group;
  return measure_beside(nodes, leader, options, own, [&](turn& x) {
    auto begin = clock::now();
    const auto made = nodes.snapshot(leader, group);
    x.making_s = seconds_since(begin);
    begin = clock::now();
    nodes.open(follower, group, kind);
    nodes.receive(follower, group, made);
    x.seconds = seconds_since(begin);
    nodes.catch_up(follower, group, made);
    x.restoring_s = seconds_since(begin) - x.seconds;
  });
}

// -- both -------------------------------------------------------------------------

struct load_target {
  const char* what;
  double ratio_max;
  double mb_per_s_min;
};

nlohmann::ordered_json to_json(const load_latencies& x) {
  return {{"seconds", x.seconds}, {"commands", x.commands}, {"p50_us", x.p50_us},
          {"p99_us", x.p99_us},   {"p999_us", x.p999_us},   {"max_us", x.max_us}};
}

nlohmann::ordered_json to_json(const comparison& x) {
  return {{"without", to_json(x.without)}, {"with", to_json(x.with)}};
}

void print(const char* whose, const char* when, const load_latencies& x) {
  std::println("  {:6} {:8} {:6.1f} s {:8} commands, p50 {:8.1f} us, p99 {:9.1f} us, p99.9 {:9.1f} "
               "us, longest {:9.1f} us",
               whose, when, x.seconds, x.commands, x.p50_us, x.p99_us, x.p999_us, x.max_us);
}

void print(const char* whose, const comparison& x) {
  print(whose, "without", x.without);
  print(whose, "with", x.with);
}

void print(const load_target& of, const turn& x) {
  std::print("{}: {:.0f} MB in {:.2f} s ({:.0f} MB/s)", of.what, x.mb, x.seconds, x.mb_per_s());
  if (x.making_s > 0)
    std::print(", made in {:.2f} s, loaded in {:.2f} s", x.making_s, x.restoring_s);
  std::println(", p99 {:.2f} x", x.ratio());
  print("others", x.others);
  if (x.own)
    print("own", *x.own);
}

bool tell(const bench_options& options, const load_target& of, const std::vector<turn>& turns) {
  std::vector<double> ratios, speeds;
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const auto& x : turns) {
    ratios.push_back(x.ratio());
    speeds.push_back(x.mb_per_s());
    all.push_back({{"ratio", x.ratio()},
                   {"mb", x.mb},
                   {"seconds", x.seconds},
                   {"making_s", x.making_s},
                   {"restoring_s", x.restoring_s},
                   {"others", to_json(x.others)},
                   {"own", x.own ? to_json(*x.own) : nullptr}});
  }
  const auto ratio = median(ratios);
  const auto speed = median(speeds);
  const bool passed = ratio <= of.ratio_max && speed >= of.mb_per_s_min;
  const nlohmann::ordered_json point{{"measured", of.what},
                                     {"rate", options.rate},
                                     {"clients", options.clients.front()},
                                     {"turns", all},
                                     {"ratio", ratio},
                                     {"ratio_max", of.ratio_max},
                                     {"mb_per_s", speed},
                                     {"mb_per_s_min", of.mb_per_s_min},
                                     {"passed", passed}};
  if (options.json)
    std::println("{}", point.dump());
  else
    std::println(
      "{}, medians: p99 {:.2f} x (at most {:.1f} wanted), {:.0f} MB/s (at least {:.0f} wanted)",
      of.what, ratio, of.ratio_max, speed, of.mb_per_s_min);
  return passed;
}

using measured_turn = turn(named_cluster& nodes, const bench_options& options, uint64_t leader);

/// With nodes of its own: what the turn before has left in memory and in the log would be freed
/// beside this one's commands.
turn take_turn(const bench_options& options, measured_turn* measure, const std::string& path) {
  named_cluster nodes{options, path};
  for (const auto& [group, kind] :
       {std::pair{measured_group, "counting"}, {"passing", "sized"}, {"staying", "counting"}})
    for (const auto node : nodes.ids())
      nodes.open(node, group, kind);
  return measure(nodes, options, nodes.leader_of(measured_group));
}

bool measure(const bench_options& options, const load_target& of, measured_turn* measure) {
  if (options.nodes < 3)
    fail("--nodes: this measurement needs at least 3");
  std::vector<turn> turns;
  while (turns.size() < options.rounds) {
    run_directory directory{options.data, options.keep};
    turns.push_back(
      directory.keep_on_failure([&] { return take_turn(options, measure, directory.path()); }));
    if (!options.json)
      print(of, turns.back());
  }
  return tell(options, of, turns);
}

} // namespace

bool measure_collection(const bench_options& options) {
  return measure(options, {"freed", collection_ratio_max, 0}, measure_collecting);
}

bool measure_snapshot(const bench_options& options) {
  return measure(options, {"sent", snapshot_ratio_max, sent_mb_per_s_min}, measure_sending);
}

} // namespace caucus::bench
