#pragma once

#include "persistence/disk/file.hpp"

#include <chrono>
#include <memory>
#include <string>

namespace caucus::bench {

/// Who writes the log that is measured.
enum class log_writer : uint8_t {
  one_thread, ///< The caller itself stages and commits: what the log costs without any hand-over.
  actor,      ///< The node's own writer.
  queue,      ///< A plain thread with a queue.
};

struct log_load_plan {
  log_writer writer = log_writer::actor;
  size_t producers = 1;
  size_t batch_entries = 1;
  size_t batches_outstanding = 1; ///< Of each producer.
};

struct log_load_result {
  double entries_per_s = 0;
  uint64_t entries = 0;
  double entries_per_sync = 0; ///< 0: not counted.
};

/// What the log writes of a batch, in bytes.
size_t log_batch_bytes(size_t entries);

/// A log of its own in one state all the while, that it comes to in use: later segments are written
/// over those that were given up. The group of a single producer forgets what its snapshots have,
/// and a collector gives segments up meanwhile; many groups forget nothing, and their log is begun
/// again before it runs out of such segments.
class log_under_load {
public:
  /// In `directory`, which is made and removed.
  log_under_load(std::string directory, const log_load_plan& plan);
  log_under_load(const log_under_load&) = delete;
  log_under_load& operator=(const log_under_load&) = delete;
  ~log_under_load();

  /// One turn. Between turns nothing is appended.
  log_load_result measure(std::chrono::nanoseconds duration);

  /// Who appends, and writes.
  class appender {
  public:
    virtual ~appender() = default;
    virtual log_load_result measure(std::chrono::nanoseconds duration) = 0;
  };

private:
  void end();

  std::string directory_;
  log_load_plan plan_;
  std::unique_ptr<persistence::directory> where_;
  std::unique_ptr<appender> appender_;
  double bytes_ = 0; ///< Appended since the log was begun.
};

} // namespace caucus::bench
