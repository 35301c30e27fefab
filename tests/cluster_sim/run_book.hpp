#pragma once

#include "tests/cluster_sim/scenario.hpp"

namespace caucus::cluster_sim {

enum class task_type : uint8_t { message, answer, timer, receipt };

/// Every run of a diary's command on any node, also the discarded ones, and the tasks that each has
/// started. Both are numbered from 1.
class run_book {
public:
  /// Something that an actor must handle exactly once if its run counts, and otherwise never.
  struct task {
    task_type type{};
    uint64_t started_by = 0;
    std::string receiver{};
    uint64_t question = 0; ///< Of an answer: the task of the message.
  };
  struct run {
    uint64_t task = 0;          ///< What it has handled. 0 for a client's call.
    std::string word{};         ///< Of a client's call.
    uint64_t answering_run = 0; ///< As an answer has named it.
    std::string key{};          ///< As a receipt has named it.
    std::string actor{};
  };
  /// The words of each diary, by its name.
  using histories = std::map<std::string, std::string>;

  run_book() : runs_(1), tasks_(1) {}

  uint64_t add_run(std::string actor, run made);
  uint64_t add_task(task started);
  /// How many runs lie between a client's call and this one.
  [[nodiscard]] uint64_t depth_of(uint64_t run_number) const;

  /// Describes a task that the histories have started but not handled. Empty if there is none.
  /// Throws `violation` if they have handled something twice.
  [[nodiscard]] std::string find_open_task(const histories& all) const;
  /// Precondition: no task is open. Throws `violation`.
  void check_at_end(const histories& all, tally& counts) const;

  std::set<std::string> provider_keys; ///< All that the provider has seen.
  uint64_t late_runs = 0;

private:
  struct counted_runs {
    std::vector<uint64_t> in_order;       ///< Diary by diary.
    std::map<uint64_t, uint64_t> by_task; ///< The run that has handled each.
  };

  [[nodiscard]] counted_runs read(const histories& all) const;
  [[nodiscard]] std::string describe(uint64_t task_number) const;

  std::vector<run> runs_;
  std::vector<task> tasks_;
};

} // namespace caucus::cluster_sim
