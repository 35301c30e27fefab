#pragma once

#include "apps/bench/harness/answer_count.hpp"
#include "apps/bench/harness/latency_histogram.hpp"

#include <chrono>
#include <latch>
#include <string>

namespace caucus::bench {

/// What the clients of one point share. Thread-safe.
class load_run {
public:
  enum class phase : uint8_t { warm_up, measuring, stopping };

  /// With a pace each client asks so often, however long answers take; else as soon as it has one.
  load_run(size_t clients, size_t payload_bytes, std::chrono::nanoseconds pace = {})
    : payload_bytes_{payload_bytes}, pace_{pace}, live_{static_cast<std::ptrdiff_t>(clients)} {}

  [[nodiscard]] size_t payload_bytes() const noexcept { return payload_bytes_; }
  [[nodiscard]] std::chrono::nanoseconds pace() const noexcept { return pace_; }
  [[nodiscard]] bool is_stopping() const noexcept { return now() == phase::stopping; }
  void enter(phase next) noexcept { phase_.store(next, std::memory_order_release); }

  void count_reply(uint64_t ns) noexcept {
    answers_.add({});
    if (now() != phase::measuring)
      return;
    measured_.fetch_add(1, std::memory_order_relaxed);
    latencies.add(ns);
  }
  void count_error(const std::string& what) { answers_.add(what); }

  void leave() { live_.count_down(); }
  /// Blocks until every client has its last answer.
  void wait_for_clients() const { live_.wait(); }

  /// Since the clients started, warm-up included.
  [[nodiscard]] const answer_count& answers() const noexcept { return answers_; }
  /// Answered while measuring.
  [[nodiscard]] uint64_t measured() const noexcept { return measured_; }

  latency_histogram latencies;

private:
  [[nodiscard]] phase now() const noexcept { return phase_.load(std::memory_order_acquire); }

  const size_t payload_bytes_;
  const std::chrono::nanoseconds pace_;
  std::atomic<phase> phase_{phase::warm_up};
  answer_count answers_;
  std::atomic<uint64_t> measured_{0};
  std::latch live_;
};

} // namespace caucus::bench
