#pragma once

// What a shard's leading replica and its machine's host tell each other (ADR 0079).

#include "raft/entry.hpp"

#include <optional>
#include <vector>

namespace caucus {

/// A stretch of one leadership in which the replica has appended every outcome.
struct leader_round {
  uint64_t number = 0;
  term_t term{};          ///< 0: the replica doesn't lead.
  index_t begins_after{}; ///< The last entry of the log at its beginning.
};

/// Who waits for a command.
struct command_origin {
  request_id request{}; ///< 0: nobody.
  node_id asker{};
  uint64_t cost = 0; ///< Of the command, while it is with the host.
};

struct leader_command {
  command_origin origin{};
  raft::command body{};
};

struct leader_work {
  leader_round round{};
  int64_t now_ns = 0; ///< By the log's time.
  std::vector<leader_command> commands{};
};

/// The host's answer to one `leader_command`.
struct leader_outcome {
  command_origin origin{};
  uint64_t round = 0;
  std::vector<shared_bytes> first_parts{}; ///< Of a large outcome.
  std::optional<raft::command> entry{};    ///< Nothing: the command is refused for now.
};

} // namespace caucus
