#include "apps/bench/log/log_under_load.hpp"

#include "actors/node/logging/spdlog_logger.hpp"
#include "actors/node/node_parts.hpp"
#include "actors/storage/gc.hpp"
#include "actors/storage/wal_writer.hpp"
#include "apps/bench/harness/failure.hpp"
#include "apps/bench/harness/seconds_since.hpp"
#include "apps/bench/log/log_producer.hpp"
#include "apps/bench/log/queue_writer.hpp"
#include "base/assert.hpp"
#include "persistence/log/wal.hpp"
#include "persistence/records/batch_buffer.hpp"

#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>

#include <filesystem>
#include <thread>

namespace caucus::bench {

namespace {

using clock = std::chrono::steady_clock;
constexpr std::chrono::milliseconds log_warm_up{10};
/// A quarter of a segment.
constexpr size_t bytes_per_snapshot = size_t{16} << 20;
constexpr size_t collect_bytes = size_t{256} << 10;
/// Of the current, the next and two spare segments, less what a turn may append.
constexpr double bytes_over_old_segments = 128 << 20;

/// Gives up all segments but those that the log's newest entries are in.
void collect(persistence::wal& log) {
  persistence::segment_collector collector{log.reader()};
  while (log.usage().wants_collection(persistence::wal_options{}.segment_bytes))
    require(collect_step(log, collector, collect_bytes));
}

/// Of a group of its own, until the next segment has begun.
void fill_segment(persistence::wal& log, group_id group, uint64_t& batches) {
  constexpr size_t entries = 512;
  const auto payload = make_log_payload();
  require(log.reserve());
  while (!log.wants_reserve()) {
    log.add(group, make_log_batch(batches++, entries, payload));
    require(log.commit(false));
  }
  log.add(group, make_log_mark(index_t{batches * entries}));
  require(log.commit(true));
}

/// A log that has run for a while: its segments are given up as fast as new ones begin, and are
/// what these are written over.
void reach_steady_state(persistence::wal& log, group_id filler) {
  log.add(make_log_group(filler));
  uint64_t batches = 0;
  for (size_t segment = 0; segment < 5; ++segment) {
    fill_segment(log, filler, batches);
    // The first few together, as spares for what follows.
    if (segment >= 3)
      collect(log);
  }
  require(log.reserve());
}

std::unique_ptr<persistence::wal> open_log(persistence::directory& where,
                                           const log_load_plan& plan) {
  auto log = require(persistence::wal::open(where, {cluster_id{1}, node_id{1}})).log;
  for (size_t group = 0; group < plan.producers; ++group)
    log->add(make_log_group(group_id{group + 1}));
  reach_steady_state(*log, group_id{plan.producers + 1});
  return log;
}

/// The measuring thread itself.
class one_thread final : public log_under_load::appender {
public:
  one_thread(std::unique_ptr<persistence::wal> log, const log_load_plan& plan)
    : log_{std::move(log)}, batch_entries_{plan.batch_entries} {}

  log_load_result measure(std::chrono::nanoseconds duration) override {
    const auto batches_before = batches_;
    const auto begin = clock::now();
    while (clock::now() < begin + duration)
      append();
    const auto took = seconds_since(begin);
    const auto entries = (batches_ - batches_before) * batch_entries_;
    return log_load_result{static_cast<double>(entries) / took, entries,
                           static_cast<double>(batch_entries_)};
  }

private:
  void append() {
    log_->add(group_id{1}, make_log_batch(batches_++, batch_entries_, payload_));
    require(log_->commit(true));
    if (log_->wants_reserve()) {
      log_->add(group_id{1}, make_log_mark(index_t{batches_ * batch_entries_}));
      require(log_->reserve());
      collect(*log_);
    }
    require(log_->prepare());
  }

  std::unique_ptr<persistence::wal> log_;
  size_t batch_entries_;
  shared_bytes payload_ = make_log_payload();
  uint64_t batches_ = 0;
};

/// Tells the load that the log's writer has failed.
caf::behavior watch_writer(caf::event_based_actor* /*self*/, std::shared_ptr<log_load> load) {
  return {[load](const node_wal_failed& x) { load->fail(x.reason); }};
}

template <class Actor, class... Ts>
auto spawn_on(caf::actor_system& system, worker& home, Ts&&... xs) {
  caf::actor_config config{home.home()};
  return system.spawn_class<Actor, caf::no_spawn_options>(config, home.home(),
                                                          std::forward<Ts>(xs)...);
}

/// The producers, on a thread that they share as a node's replicas do.
class running_producers {
public:
  /// Without `marks` the groups' logs forget nothing.
  running_producers(caf::actor_system& system, const log_load_plan& plan, const append_sink& sink,
                    const mark_sink& marks, std::shared_ptr<log_load> load)
    : load_{std::move(load)}, self_{system}, home_{system, "bench.groups"} {
    home_.start();
    for (size_t i = 0; i < plan.producers; ++i)
      producers_.push_back(spawn_on<log_producer>(
        system, home_,
        producer_plan{group_id{i + 1}, plan.batch_entries, plan.batches_outstanding,
                      marks ? entries_per_snapshot(plan) : 0},
        sink, marks, load_));
  }

  /// Precondition: they rest.
  ~running_producers() {
    for (auto& x : producers_)
      caf::anon_send_exit(x, caf::exit_reason::kill);
    self_->wait_for(producers_);
    home_.stop();
  }

  log_load_result measure(std::chrono::nanoseconds duration,
                          const std::function<uint64_t()>& count_syncs) {
    load_->go_on();
    for (auto& x : producers_)
      caf::anon_send(x, producer_go{});
    std::this_thread::sleep_for(log_warm_up);
    const auto entries_before = load_->acknowledged();
    const auto syncs_before = count_syncs();
    const auto begin = clock::now();
    std::this_thread::sleep_for(duration);
    const auto entries = load_->acknowledged() - entries_before;
    const auto syncs = static_cast<double>(count_syncs() - syncs_before);
    const auto took = seconds_since(begin);
    load_->stop();
    load_->wait_until_resting(producers_.size());
    if (auto failed = load_->failure())
      fail(*failed);
    const auto counted = static_cast<double>(entries);
    return log_load_result{counted / took, entries, syncs > 0 ? counted / syncs : 0};
  }

private:
  static size_t entries_per_snapshot(const log_load_plan& plan) {
    return std::max(bytes_per_snapshot / log_batch_bytes(1) / plan.producers, plan.batch_entries);
  }

  std::shared_ptr<log_load> load_;
  caf::scoped_actor self_;
  worker home_;
  std::vector<caf::actor> producers_;
};

/// As few of CAF's own threads as can be: nothing that is measured runs on them.
struct one_scheduler_thread : caf::actor_system_config {
  one_scheduler_thread() { spelling::set_threads(*this, 1); }
};

class queue_and_producers final : public log_under_load::appender {
public:
  queue_and_producers(std::unique_ptr<persistence::wal> log, const log_load_plan& plan)
    : log_{std::move(log)},
      producers_{system_, plan, [this](wal_append x) { writer_.push(std::move(x)); }, {}, load_} {}

  log_load_result measure(std::chrono::nanoseconds duration) override {
    return producers_.measure(duration, [] { return uint64_t{0}; });
  }

private:
  one_scheduler_thread config_;
  caf::actor_system system_{config_};
  std::shared_ptr<log_load> load_ = std::make_shared<log_load>();
  std::unique_ptr<persistence::wal> log_;
  queue_writer writer_{*log_, load_};
  running_producers producers_;
};

class actor_and_producers final : public log_under_load::appender {
public:
  actor_and_producers(std::unique_ptr<persistence::wal> log, const log_load_plan& plan) {
    parts_.node->environment = make_production_environment();
    parts_.node->environment->log = make_spdlog_logger("", log_level::warning);
    watcher_ = system_.spawn(watch_writer, load_);
    parts_.node->supervisor = caf::actor_cast<node_actor>(watcher_);
    home_.start();
    collectors_home_.start();
    const auto reader = log->reader();
    parts_.storage->wal = caf::actor_cast<wal_writer_actor>(
      spawn_on<wal_writer>(system_, home_, std::move(log), parts_.node, parts_.storage));
    collector_ =
      spawn_on<gc>(system_, collectors_home_, reader, parts_.node, parts_.storage, parts_.routing);
    mark_sink marks;
    if (plan.producers == 1) // Else it is compared with a thread that collects nothing.
      marks = [this](wal_mark x) { caf::anon_send(parts_.storage->wal, std::move(x)); };
    producers_.emplace(
      system_, plan, [this](wal_append x) { caf::anon_send(parts_.storage->wal, std::move(x)); },
      marks, load_);
  }

  ~actor_and_producers() override {
    producers_.reset();
    caf::scoped_actor self{system_};
    caf::anon_send_exit(collector_, caf::exit_reason::kill);
    self->wait_for(std::exchange(collector_, nullptr));
    collectors_home_.stop();
    caf::anon_send(parts_.storage->wal, wal_close{});
    self->wait_for(parts_.storage->wal);
    home_.stop();
    parts_.storage->wal = nullptr; // Which holds the node, too.
    caf::anon_send_exit(watcher_, caf::exit_reason::user_shutdown);
  }

  log_load_result measure(std::chrono::nanoseconds duration) override {
    return producers_->measure(
      duration, [&] { return parts_.node->metrics->log_syncs.load(std::memory_order_relaxed); });
  }

private:
  one_scheduler_thread config_;
  caf::actor_system system_{config_};
  std::shared_ptr<log_load> load_ = std::make_shared<log_load>();
  const node_parts parts_;
  worker home_{system_, "bench.wal"};
  worker collectors_home_{system_, "bench.gc"};
  caf::actor watcher_;
  gc_actor collector_;
  std::optional<running_producers> producers_;
};

std::unique_ptr<log_under_load::appender> make_appender(std::unique_ptr<persistence::wal> log,
                                                        const log_load_plan& plan) {
  switch (plan.writer) {
    case log_writer::one_thread: return std::make_unique<one_thread>(std::move(log), plan);
    case log_writer::actor: return std::make_unique<actor_and_producers>(std::move(log), plan);
    case log_writer::queue: return std::make_unique<queue_and_producers>(std::move(log), plan);
  }
  CAUCUS_ASSERT(false);
  return nullptr;
}

} // namespace

size_t log_batch_bytes(size_t entries) {
  persistence::batch_buffer batch;
  batch.add_entries(group_id{1}, replica_uid{1},
                    make_log_batch(0, entries, make_log_payload()).entries);
  return batch.bytes();
}

log_under_load::log_under_load(std::string directory, const log_load_plan& plan)
  : directory_{std::move(directory)}, plan_{plan} {}

log_under_load::~log_under_load() { end(); }

log_load_result log_under_load::measure(std::chrono::nanoseconds duration) {
  const bool forgets = plan_.producers == 1;
  if (!forgets && bytes_ > bytes_over_old_segments)
    end();
  if (!appender_) {
    where_ = require(persistence::open_posix_directory(directory_));
    appender_ = make_appender(open_log(*where_, plan_), plan_);
  }
  const auto measured = appender_->measure(duration);
  bytes_ += static_cast<double>(measured.entries * log_batch_bytes(1));
  return measured;
}

void log_under_load::end() {
  appender_.reset();
  where_.reset();
  bytes_ = 0;
  std::error_code ignored; // What can't be removed stays, visibly, in the run's directory.
  std::filesystem::remove_all(directory_, ignored);
}

} // namespace caucus::bench
