#include "apps/bench/harness/median.hpp"
#include "apps/bench/harness/paired_rounds.hpp"
#include "apps/bench/harness/proc_usage.hpp"
#include "apps/bench/harness/run_directory.hpp"
#include "apps/bench/log/log_producer.hpp"
#include "apps/bench/log/log_under_load.hpp"
#include "apps/bench/log/raw_log.hpp"
#include "apps/bench/measurements.hpp"

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>
#include <numeric>
#include <print>
#include <random>

namespace caucus::bench {

namespace {

constexpr size_t batch_sizes[] = {1, 8, 64, 512};
constexpr size_t many_producers = 1000;
constexpr double producer_ratio_min = 0.9;
constexpr double many_ratio_min = 0.6;
/// Where others take more the disk's answers are waited for less than one's turn on a CPU.
constexpr double disturbing_cpus = 0.6;

/// One way to write, and what it reached in each round.
struct contender {
  std::string name;
  std::function<double()> measure; ///< Entries a second.
  std::vector<double> reached{};
};

spread ratio(const contender& of, const contender& to) {
  return spread_of(paired_ratios(of.reached, to.reached));
}

/// All in each round, in an order of its own: what one leaves behind for the next to bear, such as
/// blocks that the file system gives back, hits them all alike.
void run_rounds(std::vector<contender>& all, size_t rounds) {
  constexpr int tries_max = 100;
  std::mt19937_64 random{rounds};
  std::vector<size_t> order(all.size());
  std::iota(order.begin(), order.end(), size_t{0});
  for (size_t round = 0; round < rounds; ++round) {
    std::shuffle(order.begin(), order.end(), random);
    for (auto i : order) {
      double reached = 0;
      // A busy disk may let nothing through in so short a time; no speed compares with that.
      for (int again = 0; again <= tries_max && reached == 0; ++again)
        reached = run_step(all[i].name, all[i].measure);
      all[i].reached.push_back(reached);
    }
  }
}

class wal_bench {
public:
  wal_bench(const bench_options& options, std::string directory)
    : options_{options},
      directory_{std::move(directory)},
      raw_{directory_},
      duration_{std::chrono::nanoseconds{std::chrono::seconds{options.seconds}}
                / (options.rounds * (sync_ways.size() + 2))} {}

  bool run() {
    bool passed = true;
    for (auto batch : batch_sizes)
      passed = one_producer(batch) && passed;
    return many() && passed;
  }

private:
  contender ours(std::string name, const log_load_plan& plan) {
    auto log = std::make_shared<log_under_load>(directory_ + "/" + name, plan);
    return {std::move(name), [this, log, counts = plan.writer == log_writer::actor] {
              const auto measured = log->measure(duration_);
              if (counts)
                entries_per_sync_.push_back(measured.entries_per_sync);
              return measured.entries_per_s;
            }};
  }

  bool one_producer(size_t batch) {
    entries_per_sync_.clear();
    others_ = {};
    std::vector<contender> all;
    all.push_back(ours("writer", {log_writer::actor, 1, batch, 2}));
    all.push_back(ours("log in one thread", {log_writer::one_thread, 1, batch, 1}));
    for (auto way : sync_ways)
      all.push_back({std::string{name_of(way)}, [this, way, batch] {
                       return raw_.measure(way, log_batch_bytes(batch), duration_)
                              * static_cast<double>(batch);
                     }});
    run_rounds(all, options_.rounds);
    const auto fresh_begin =
      static_cast<size_t>(2 + std::ranges::count_if(sync_ways, std::not_fn(is_fresh)));
    const auto& fresh = all[fresh_begin + fastest_of(rounds_from(all, fresh_begin))];
    nlohmann::ordered_json point{{"producers", 1}, {"batch", batch}};
    point["fresh_blocks"] = {{"compared_with", fresh.name}, {"ratio", ratio(all[0], fresh).median}};
    const bool passed =
      tell("batches of " + std::to_string(batch), std::move(point), all, 2, producer_ratio_min);
    if (!options_.json)
      std::println("  and {:.2f} of '{}', the fastest way that doesn't overwrite its own data",
                   ratio(all[0], fresh).median, fresh.name);
    return passed;
  }

  bool many() {
    entries_per_sync_.clear();
    others_ = {};
    std::vector<contender> all;
    all.push_back(ours("writer", {log_writer::actor, many_producers, 1, 1}));
    all.push_back(ours("thread with a queue", {log_writer::queue, many_producers, 1, 1}));
    run_rounds(all, options_.rounds);
    return tell(std::to_string(many_producers) + " producers",
                {{"producers", many_producers}, {"batch", 1}}, all, 1, many_ratio_min);
  }

  static rounds_of_ways rounds_from(const std::vector<contender>& all, size_t first) {
    rounds_of_ways rounds;
    for (auto i = first; i < all.size(); ++i)
      rounds.emplace_back(all[i].reached);
    return rounds;
  }

  /// The writer, which is the first, beside those from `first_way` on.
  bool tell(const std::string& title, nlohmann::ordered_json point,
            const std::vector<contender>& all, size_t first_way, double ratio_min) {
    const auto ways = rounds_from(all, first_way);
    const auto& fastest = all[first_way + fastest_of(ways)];
    const auto reached = ratio(all[0], fastest);
    const auto found = judge(reached, ratio_min);
    const auto halves = spread_of(ratios_by_halves(all[0].reached, ways));
    const auto entries_per_sync = median(entries_per_sync_);
    const auto others = others_.cpus();
    if (options_.json) {
      for (auto& x : all)
        point["entries_per_s"][x.name] = std::llround(median(x.reached));
      point["entries_per_sync"] = entries_per_sync;
      point["compared_with"] = fastest.name;
      point["ratio"] = reached.median;
      point["ratio_interval"] = {reached.low, reached.high};
      point["ratio_by_halves"] = halves.median;
      point["ratio_by_halves_interval"] = {halves.low, halves.high};
      point["ratio_min"] = ratio_min;
      point["cpus_of_others"] = others;
      point["passed"] = found.is_met;
      point["decided"] = found.is_decided;
      std::println("{}", point.dump());
      return found.is_met;
    }
    std::println("{} ({:.1f} entries a sync; other processes used {:.2f} CPUs{})", title,
                 entries_per_sync, others, others > disturbing_cpus ? ": DISTURBED" : "");
    for (auto& x : all) {
      const auto each = spread_of(x.reached);
      const auto by = ratio(all[0], x);
      std::println("  {:20} {:8.0f} entries/s ({:.0f} to {:.0f}), {:.2f} x ({:.2f} to {:.2f})",
                   x.name, each.median, each.quartile_low, each.quartile_high, by.median,
                   by.quartile_low, by.quartile_high);
    }
    std::println("  the writer reaches {:.2f} of '{}' ({:.2f} to {:.2f}): {} {:.2f}",
                 reached.median, fastest.name, reached.low, reached.high, text_of(found),
                 ratio_min);
    if (ways.size() > 1)
      std::println("  and {:.2f} ({:.2f} to {:.2f}) of the way that was fastest in the other half "
                   "of the rounds",
                   halves.median, halves.low, halves.high);
    return found.is_met;
  }

  const bench_options& options_;
  std::string directory_;
  raw_log raw_;
  std::chrono::nanoseconds duration_;
  std::vector<double> entries_per_sync_;
  cpu_of_others others_;
};

} // namespace

bool measure_wal(const bench_options& options) {
  const run_directory directory{options.data, options.keep};
  auto* const out = options.json ? stderr : stdout;
  std::println(out,
               "caucus-bench: log, entries of {} bytes, {} ({}), medians of {} rounds, each in its "
               "own order.\n"
               "Each way: its speed, then the writer's speed by it, with quartiles in brackets.\n"
               "Lines below: the median, with its 95 % confidence interval in brackets.",
               log_payload_bytes, directory.file_system(), options.data, options.rounds);
  return wal_bench{options, directory.path()}.run();
}

} // namespace caucus::bench
