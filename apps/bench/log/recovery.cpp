#include "apps/bench/harness/median.hpp"
#include "apps/bench/harness/run_directory.hpp"
#include "apps/bench/harness/seconds_since.hpp"
#include "apps/bench/log/log_producer.hpp"
#include "apps/bench/measurements.hpp"
#include "base/crc32c.hpp"
#include "persistence/log/wal.hpp"

#include <chrono>
#include <ctime>
#include <nlohmann/json.hpp>
#include <print>

namespace caucus::bench {

namespace {

using clock = std::chrono::steady_clock;

constexpr uint64_t logged_groups = 1000;
constexpr size_t entries_per_append = 8;
constexpr size_t appends_per_batch = 64;
constexpr double gigabytes_per_s_min = 1;
constexpr size_t read_bytes = size_t{1} << 20;

struct written_log {
  uint64_t entries = 0;
  uint64_t bytes = 0; ///< Of batches: what is left of the newest file isn't counted.
};

/// Appends of all groups in turn, until the log is as large.
written_log write_log(persistence::directory& where, uint64_t bytes) {
  auto opened = require(persistence::wal::open(where, {cluster_id{1}, node_id{1}}));
  auto& log = *opened.log;
  for (uint64_t group = 0; group < logged_groups; ++group)
    log.add(make_log_group(group_id{group + 1}));
  const auto payload = make_log_payload();
  uint64_t appends = 0;
  uint64_t written = 0;
  while (written < bytes) {
    for (size_t i = 0; i < appends_per_batch; ++i, ++appends)
      log.add(group_id{appends % logged_groups + 1},
              make_log_batch(appends / logged_groups, entries_per_append, payload));
    written += log.staged_bytes();
    require(log.commit(written >= bytes));
  }
  return written_log{appends * entries_per_append, written};
}

struct log_reading {
  uint64_t bytes = 0;
  double seconds = 0;
  double cpu_seconds = 0;
  uint32_t checksum = 0; ///< Of the raw reading: kept, so that it is computed.

  [[nodiscard]] double gigabytes_per_s() const {
    return static_cast<double>(bytes) / 1e9 / seconds;
  }
};

/// Of the calling thread.
double cpu_seconds() {
  timespec used{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
  return static_cast<double>(used.tv_sec) + 1e-9 * static_cast<double>(used.tv_nsec);
}

log_reading recover(persistence::directory& where, const written_log& wanted) {
  const auto begin = clock::now();
  const auto cpu_before = cpu_seconds();
  const auto opened = require(persistence::wal::open(where, {cluster_id{1}, node_id{1}}));
  const auto cpu = cpu_seconds() - cpu_before;
  const auto took = seconds_since(begin);
  uint64_t entries = 0;
  for (const auto& group : opened.recovery.groups)
    entries += group.last.value();
  if (entries != wanted.entries)
    fail("recovered {} entries of {}", entries, wanted.entries);
  return log_reading{wanted.bytes, took, cpu};
}

/// What recovery can't do without.
log_reading read_raw(persistence::directory& where) {
  auto names = require(where.list());
  std::vector<std::byte> block(read_bytes);
  log_reading done;
  const auto begin = clock::now();
  for (auto& name : names) {
    if (!name.ends_with(".log"))
      continue;
    auto file = require(where.open(name));
    size_t got = block.size();
    for (uint64_t offset = 0; got == block.size(); offset += got) {
      got = require(file->read_at(offset, block));
      done.checksum = crc32c(std::span{block}.first(got), done.checksum);
      done.bytes += got;
    }
  }
  done.seconds = seconds_since(begin);
  return done;
}

void tell(const bench_options& options, const written_log& log, const log_reading& ours,
          const log_reading& raw) {
  if (options.json) {
    nlohmann::ordered_json point{{"groups", logged_groups},
                                 {"entries", log.entries},
                                 {"log_bytes", log.bytes},
                                 {"seconds", ours.seconds},
                                 {"cpu_seconds", ours.cpu_seconds},
                                 {"gb_per_s", ours.gigabytes_per_s()},
                                 {"raw_gb_per_s", raw.gigabytes_per_s()},
                                 {"gb_per_s_min", gigabytes_per_s_min}};
    std::println("{}", point.dump());
    return;
  }
  std::println(
    "{} entries of {} groups: {:.2f} GB recovered in {:.3f} s (CPU {:.3f} s), {:.2f} GB/s "
    "(at least {:.1f} wanted); read and summed only: {:.2f} GB/s",
    log.entries, logged_groups, static_cast<double>(ours.bytes) / 1e9, ours.seconds,
    ours.cpu_seconds, ours.gigabytes_per_s(), gigabytes_per_s_min, raw.gigabytes_per_s());
}

} // namespace

bool measure_recovery(const bench_options& options) {
  const run_directory directory{options.data, options.keep};
  const auto where = require(persistence::open_posix_directory(directory.path() + "/log"));
  const auto log = write_log(*where, options.bytes);
  std::vector<log_reading> ours;
  std::vector<log_reading> raw;
  for (uint64_t round = 0; round < options.rounds; ++round) {
    raw.push_back(read_raw(*where)); // First, so that the cache has it all.
    ours.push_back(recover(*where, log));
  }
  const auto median = median_by(ours, &log_reading::gigabytes_per_s);
  tell(options, log, median, median_by(raw, &log_reading::gigabytes_per_s));
  return median.gigabytes_per_s() >= gigabytes_per_s_min;
}

} // namespace caucus::bench
