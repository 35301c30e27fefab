#pragma once

#include "actors/context/peer_counts.hpp"
#include "caucus/messages.hpp"
#include "transport/metrics/duration_histogram.hpp"

#include <array>
#include <atomic>
#include <cstdint>

namespace caucus {

/// How commands ended. Thread-safe.
class outcome_counts {
public:
  enum class ending : uint8_t {
    committed,    ///< And executed.
    rejected,     ///< The program's state machine has refused the command.
    not_executed, ///< And never will be.
    unknown,
  };
  using counts = std::array<uint64_t, 4>; ///< By `ending`.

  static ending ending_of(const outcome& x) noexcept {
    switch (x.kind) {
      case outcome_kind::committed: return ending::committed;
      case outcome_kind::not_executed:
        return x.reason == errc::rejected_by_machine ? ending::rejected : ending::not_executed;
      case outcome_kind::unknown: break;
    }
    return ending::unknown;
  }

  void count(const outcome& x, uint64_t commands = 1) noexcept {
    at(ending_of(x)).fetch_add(commands, std::memory_order_relaxed);
  }
  void count(const counts& many) noexcept {
    for (size_t i = 0; i < many.size(); ++i)
      if (many.at(i) != 0)
        counts_.at(i).fetch_add(many.at(i), std::memory_order_relaxed);
  }
  [[nodiscard]] uint64_t read(ending how) const noexcept {
    return counts_.at(static_cast<size_t>(how)).load(std::memory_order_relaxed);
  }

private:
  std::atomic<uint64_t>& at(ending how) { return counts_.at(static_cast<size_t>(how)); }

  std::array<std::atomic<uint64_t>, std::tuple_size_v<counts>> counts_{};
};

/// The node's counters for its status and `/metrics`, which count from its start. Thread-safe.
/// The counters about groups leave out the catalog.
struct node_metrics {
  duration_histogram
    log_sync_times;            ///< Syncing a batch of the log; with the write unless it overlaps.
  duration_histogram commands; ///< From a command's arrival at its group here to its answer.
  duration_histogram applies;  ///< Executing a batch of committed commands.
  outcome_counts outcomes;     ///< Of commands that were given to groups here.
  /// How often a replica on this node has learned of a new leader, apart from its first.
  std::atomic<uint64_t> leader_changes{0};
  std::atomic<uint64_t> replaced_states{0}; ///< Because they differed from those of other replicas.
  std::atomic<uint64_t> outbound_dropped{0}; ///< Messages for peers that couldn't be sent.
  std::atomic<uint64_t> inbound_dropped{0};  ///< Messages from peers that nobody has handled.
  peer_counts frame_errors;             ///< Connections ended by bytes that are no frame (L-09).
  std::atomic<uint64_t> log_batches{0}; ///< Written, with a sync or without.
  std::atomic<uint64_t> log_syncs{0};
  std::atomic<uint64_t> log_bytes{0}; ///< That groups have appended.

  // The file system of the data directory, measured every second. 0: unknown.
  std::atomic<uint64_t> disk_free_bytes{0}; ///< For this process.
  std::atomic<uint64_t> disk_size_bytes{0};
  std::atomic<uint64_t> log_file_bytes{0}; ///< What the log takes there.
};

} // namespace caucus
