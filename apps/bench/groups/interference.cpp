#include "apps/bench/groups/interference.hpp"

#include "apps/bench/harness/median.hpp"
#include "apps/bench/harness/run_directory.hpp"
#include "apps/bench/harness/seconds_since.hpp"
#include "apps/bench/node/named_cluster.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <functional>
#include <iostream>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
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
result<turn> measure_beside(named_cluster& nodes, uint64_t leader, const bench_options& options,
                            const std::string& own,
                            const std::function<result<void>(turn&)>& happens) {
  turn x;
  if (!own.empty())
    x.own.emplace();
  const auto measure = [&](load_latencies comparison::*into,
                           const std::function<result<void>()>& meanwhile) -> result<void> {
    std::vector<std::pair<std::string, comparison*>> groups{{measured_group, &x.others}};
    if (x.own)
      groups.emplace_back(own, &*x.own);
    for (const auto& [name, told] : groups)
      if (auto done = nodes.begin_load(leader, name); !done)
        return done;
    if (auto done = meanwhile(); !done)
      return done;
    for (const auto& [name, told] : groups) {
      auto met = nodes.end_load(leader, name);
      if (!met)
        return met.reason();
      told->*into = *met;
    }
    return {};
  };
  auto done = measure(&comparison::without, [&]() -> result<void> {
    std::this_thread::sleep_for(std::chrono::seconds(options.seconds));
    return {};
  });
  if (done)
    done = measure(&comparison::with, [&] { return happens(x); });
  if (!done)
    return done.reason();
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
result<void> wait_until_freed(const named_cluster& nodes, const std::vector<segments>& before,
                              uint64_t bytes, uint64_t kept) {
  std::string told;
  for (const auto deadline = clock::now() + finish_limit; clock::now() < deadline;
       std::this_thread::sleep_for(log_poll_interval)) {
    bool is_done = true;
    told.clear();
    for (uint64_t node = 1; node <= nodes.size(); ++node) {
      const auto& had = before[node - 1];
      const auto all = freed_of(had, {});
      const auto freed = freed_of(had, segments_in(nodes.directory_of(node)));
      is_done = is_done && freed >= std::min(bytes, all - std::min(all, kept));
      told += (told.empty() ? "" : ", ") + std::to_string(freed) + " of " + std::to_string(all);
    }
    if (is_done)
      return {};
  }
  return error{errc::timeout, "the log's garbage wasn't freed in time; bytes by node: " + told};
}

/// Two groups fill the log; of one nearly all is given up, the other's entries have to be written
/// again.
result<turn> measure_collecting(named_cluster& nodes, const bench_options& options,
                                uint64_t leader) {
  const auto snapshot_on_all = [&]() -> result<void> {
    auto wanted = nodes.snapshot(leader, "passing");
    if (!wanted)
      return wanted.reason();
    // A node that is behind can give up only what it has executed.
    for (uint64_t node = 1; node <= nodes.size(); ++node) {
      if (node == leader)
        continue;
      if (auto done = nodes.catch_up(node, "passing", *wanted); !done)
        return done;
      if (auto made = nodes.snapshot(node, "passing"); !made)
        return made.reason();
    }
    return {};
  };
  const auto give = [&](const std::string& request, const char* expected) -> result<void> {
    if (auto done = nodes.ask(leader, request, expected); !done)
      return done.reason();
    return {};
  };
  auto segment_bytes = segment_bytes_of(options);
  if (!segment_bytes)
    return segment_bytes.reason();
  // The collector leaves twice what lives, and two segments.
  const auto kept = options.bytes / 4 + 4 * *segment_bytes;
  const auto filled = options.bytes + kept;
  if (auto done = give("fill passing " + std::to_string(filled) + " staying", "filled"); !done)
    return done.reason();
  if (auto done = snapshot_on_all(); !done)
    return done.reason();
  if (auto done = give("resize passing 1", "resized"); !done)
    return done.reason();
  return measure_beside(nodes, leader, options, {}, [&](turn& x) -> result<void> {
    std::vector<segments> before;
    for (uint64_t node = 1; node <= nodes.size(); ++node)
      before.push_back(segments_in(nodes.directory_of(node)));
    const auto begin = clock::now();
    if (auto done = snapshot_on_all(); !done) // The log goes back to the one before.
      return done.reason();
    if (auto done = wait_until_freed(nodes, before, options.bytes, kept); !done)
      return done.reason();
    x.seconds = seconds_since(begin);
    return {};
  });
}

// -- snapshots --------------------------------------------------------------------

/// The follower opens its replica of a group that the others have compacted, so that it needs the
/// snapshot that is made before.
result<turn> measure_sending(named_cluster& nodes, const bench_options& options, uint64_t leader) {
  const std::string group = "state";
  const auto follower = leader % nodes.size() + 1;
  const auto& kind = options.state;
  const auto resize = [&](uint64_t bytes) -> result<void> {
    auto done = nodes.ask(leader, "resize " + group + ' ' + std::to_string(bytes), "resized");
    return done ? nodes.settle(group) : done.reason();
  };
  for (uint64_t node = 1; node <= nodes.size(); ++node)
    if (node != follower)
      if (auto done = nodes.open(group, kind, node); !done)
        return done.reason();
  if (auto done = nodes.lead(group, leader); !done)
    return done.reason();
  if (auto done = resize(1); !done)
    return done.reason();
  if (auto done = nodes.snapshot(leader, group); !done)
    return done.reason();
  if (auto done = resize(options.bytes); !done)
    return done.reason();
  // A machine without records has no commands of the kind that are measured.
  const auto own = kind == "sized" ? std::string{} : group;
  return measure_beside(nodes, leader, options, own, [&](turn& x) -> result<void> {
    auto begin = clock::now();
    auto made = nodes.snapshot(leader, group);
    if (!made)
      return made.reason();
    x.making_s = seconds_since(begin);
    begin = clock::now();
    if (auto done = nodes.open(group, kind, follower); !done)
      return done;
    if (auto done = nodes.receive(follower, group, *made); !done)
      return done;
    x.seconds = seconds_since(begin);
    if (auto done = nodes.catch_up(follower, group, *made); !done)
      return done;
    x.restoring_s = seconds_since(begin) - x.seconds;
    return {};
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
  std::printf("  %-6s %-8s %6.1f s %8llu commands, p50 %8.1f us, p99 %9.1f us, p99.9 %9.1f us, "
              "longest %9.1f us\n",
              whose, when, x.seconds, static_cast<unsigned long long>(x.commands), x.p50_us,
              x.p99_us, x.p999_us, x.max_us);
}

void print(const char* whose, const comparison& x) {
  print(whose, "without", x.without);
  print(whose, "with", x.with);
}

void print(const load_target& of, const turn& x) {
  std::printf("%s: %.0f MB in %.2f s (%.0f MB/s)", of.what, x.mb, x.seconds, x.mb_per_s());
  if (x.making_s > 0)
    std::printf(", made in %.2f s, loaded in %.2f s", x.making_s, x.restoring_s);
  std::printf(", p99 %.2f x\n", x.ratio());
  print("others", x.others);
  if (x.own)
    print("own", *x.own);
  std::fflush(stdout);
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
  if (options.json) {
    std::cout << nlohmann::ordered_json{{"measured", of.what},
                                        {"rate", options.rate},
                                        {"clients", options.clients.front()},
                                        {"turns", all},
                                        {"ratio", ratio},
                                        {"ratio_max", of.ratio_max},
                                        {"mb_per_s", speed},
                                        {"mb_per_s_min", of.mb_per_s_min},
                                        {"passed", passed}}
                   .dump()
              << std::endl;
    return passed;
  }
  std::printf("%s, medians: p99 %.2f x (at most %.1f wanted), %.0f MB/s (at least %.0f wanted)\n",
              of.what, ratio, of.ratio_max, speed, of.mb_per_s_min);
  return passed;
}

using measured_turn = result<turn>(named_cluster& nodes, const bench_options& options,
                                   uint64_t leader);

/// With nodes of its own: what the turn before has left in memory and in the log would be freed
/// beside this one's commands.
result<turn> take_turn(const bench_options& options, measured_turn* measure,
                       const std::string& path) {
  auto nodes = named_cluster::start(options, path);
  if (!nodes)
    return nodes.reason();
  for (const auto& [group, kind] :
       {std::pair{measured_group, "counting"}, {"passing", "sized"}, {"staying", "counting"}})
    if (auto done = nodes->open(group, kind); !done)
      return done.reason();
  auto leader = nodes->leader_of(measured_group);
  return leader ? measure(*nodes, options, *leader) : leader.reason();
}

result<bool> measure(const bench_options& options, const load_target& of, measured_turn* measure) {
  if (options.nodes < 3)
    return error{errc::invalid_option, "--nodes: this measurement needs at least 3"};
  std::vector<turn> turns;
  while (turns.size() < options.rounds) {
    auto directory = run_directory::make(options.data, options.keep);
    if (!directory)
      return directory.reason();
    auto one = take_turn(options, measure, directory->path());
    if (!one) {
      directory->keep();
      return error{one.reason().code, one.reason().what + " (kept: " + directory->path() + ")"};
    }
    if (!options.json)
      print(of, *one);
    turns.push_back(*one);
  }
  return tell(options, of, turns);
}

} // namespace

result<bool> measure_collection(const bench_options& options) {
  return measure(options, {"freed", collection_ratio_max, 0}, measure_collecting);
}

result<bool> measure_snapshot(const bench_options& options) {
  return measure(options, {"sent", snapshot_ratio_max, sent_mb_per_s_min}, measure_sending);
}

} // namespace caucus::bench
