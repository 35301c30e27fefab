#pragma once

// How a cluster comes by its `issuer_record`, and which nodes may admit end users (ADR 0071). Pure.

#include "actors/cluster/records/commands.hpp"

namespace caucus::cluster {

/// What a node knows about end users, apart from the catalog.
struct issuer_facts {
  uint64_t self = 0;
  uint16_t level = 0;          ///< The feature level in force.
  issuer_record configured{};  ///< By the node's options.
  std::string former_issuer{}; ///< Whose keys the node had stored when it started, if any.
  bool is_restored = false;    ///< The cluster has begun with the data of another one.
};

/// The command that this node owes the catalog, if any. Precondition: today's rules are in force.
std::optional<node_command> next_issuer_command(const node_list& all, const issuer_facts& node);

/// The catalog's record, or what stands for it below feature level 15. Nothing: it isn't known yet.
std::optional<issuer_record> issuer_in_force(const node_list& all, const issuer_facts& node);

/// Whether a node with these options may admit users. Without a claim, it follows the record.
bool agrees_with(const issuer_record& configured, const issuer_record& recorded);

/// Tells an operator why a node admits no users, and what to do.
std::string describe_mismatch(const issuer_record& configured, const issuer_record& recorded);

/// Tells an operator what a change of the record means.
std::string describe_change(const issuer_record& from, const issuer_record& to);

} // namespace caucus::cluster
