#pragma once

#include "actors/upgrades/program.hpp"

#include <optional>

namespace caucus::upgrades {

/// A node that runs groups of the kind, or may be given some.
struct node_program {
  uint64_t node = 0;
  const program_schema* program = nullptr; ///< Null: it is silent, or doesn't offer the kind now.
  bool has_answered = false;
};

struct upgrade_verdict {
  std::optional<version_record> next{};
  std::string obstacle{};      ///< Why the groups can't switch to the newest program, for people.
  bool is_certain = true;      ///< False: the nodes that haven't answered could remove it at once.
  bool has_older_node = false; ///< A node has answered with a program that isn't the newest.
};

/// Groups switch when all nodes run the same program. The first record of a kind is what all their
/// programs have in common. `is_deferred`: a switch waits for an operator. Pure.
upgrade_verdict decide_upgrade(const version_record& agreed, std::span<const node_program> nodes,
                               bool is_deferred);

} // namespace caucus::upgrades
