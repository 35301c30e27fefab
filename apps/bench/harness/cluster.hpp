#pragma once

#include "apps/bench/bench_options.hpp"
#include "apps/bench/harness/child_process.hpp"
#include "apps/bench/harness/failure.hpp"

#include <cstdint>
#include <ranges>
#include <sstream>
#include <string>
#include <vector>

namespace caucus::bench {

/// N nodes as processes on this machine, each with its directory below one path.
class cluster {
public:
  /// Makes the directory and starts the nodes. `answer_timeout` is for each `demand`.
  cluster(const bench_options& options, std::string path, std::chrono::seconds answer_timeout);

  /// Starts what doesn't run, on the directories and ports of before, and waits for `ready`.
  void start();
  void kill_all() noexcept;

  [[nodiscard]] size_t size() const noexcept { return nodes_.size(); }
  /// Nodes are numbered from 1.
  [[nodiscard]] auto ids() const { return std::views::iota(uint64_t{1}, size() + 1); }
  [[nodiscard]] std::vector<pid_t> pids() const;
  child_process& at(uint64_t node) { return nodes_[node - 1]; }
  /// Where a node's log and snapshots are.
  [[nodiscard]] std::string directory_of(uint64_t node) const;

  /// Sends a node a line, and expects its answer.
  template <class... Values>
  void demand(uint64_t node, const std::string& request, const std::string& expected,
              Values&... values) {
    at(node).say(request);
    expect(node, request, expected, values...);
  }
  /// Reads the values behind the expected first word of the answer to a request that was sent.
  /// Any other answer, or none in time, is a failure.
  template <class... Values>
  void expect(uint64_t node, const std::string& request, const std::string& expected,
              Values&... values) {
    std::istringstream words{hear_answer(node)};
    if (std::string first; !((words >> first) >> ... >> values) || first != expected)
      fail_at(node, std::format("answered '{}' to '{}'", words.str(), request));
  }

  /// The node that itself and a majority call leader.
  uint64_t wait_for_leader();
  /// Waits until all have executed at least this many commands and agree on their state. Returns
  /// an error if they don't.
  result<void> wait_until_applied(uint64_t commands);

private:
  struct replica {
    std::string role;
    uint64_t leader = 0; ///< 1 …, 0: none known.
    uint64_t applied = 0;
    uint64_t commands = 0; ///< Counted by the machine.
    uint64_t digest = 0;   ///< Of the machine, at `applied`.
  };

  replica status_of(uint64_t node);
  std::string hear_answer(uint64_t node);
  [[nodiscard]] std::vector<std::string> arguments_of(uint64_t node) const;
  [[nodiscard]] std::string log_of(uint64_t node) const;
  [[noreturn]] void fail_at(uint64_t node, const std::string& what) const;

  const bench_options& options_;
  std::string path_;
  std::chrono::seconds answer_timeout_;
  std::string members_;
  std::vector<child_process> nodes_;
};

} // namespace caucus::bench
