#pragma once

#include "actors/interfaces/leader_work.hpp"

namespace caucus {

/// What a shard's replica keeps in order to log outcomes.
struct shard_leadership {
  bool logs_outcomes = false; ///< Once it is set, it stays.
  leader_round round{};
  bool has_new_round = false;           ///< The machine's host doesn't know it yet.
  std::vector<leader_command> commands; ///< For the host, with the next ready.
  uint64_t bytes_with_host = 0;         ///< Of these, and of those that it hasn't answered.
  term_t crashes_reported_in{};
  int64_t next_crash_report_ns = 0;
};

} // namespace caucus
