#pragma once

// Versions of users' programs, and how they are ordered (ADR 0043). Pure. These types are on disk
// and on the wire (docs/internals/typed-values.md).

#include "caucus/detail/handler_table.hpp"

namespace caucus::upgrades {

/// Stands among the handlers of a program that undoes refusals. Released nodes take it for a new
/// message, so they too refuse the old program after the switch (ADR 0065).
inline constexpr uint32_t undoes_refusals_id = 0x6f646e75;
/// The same for a program with collections or indexes. Each index has its id there too.
inline constexpr uint32_t data_model_id = 0x61746164;

/// What a program can read and write, for one kind or one actor of its own.
struct program_schema {
  uint32_t version = 1;
  std::set<uint32_t> handlers{}; ///< Ids of the messages that it takes.
  std::set<uint32_t> sent{};     ///< Ids of the messages that any of the program's handlers send.
  type_versions types{};

  friend bool operator==(const program_schema&, const program_schema&) = default;
};

template <class F>
auto inspect(F& f, program_schema& x) {
  return f(x.version, x.handlers, x.sent, x.types);
}

/// The decision that the groups of a kind run this program.
struct version_record {
  uint64_t serial = 0; ///< Counts the decisions, from 1. 0: there is none.
  program_schema program{};
  /// The handlers that came last. A program without them is an older one, unless it has other news.
  std::set<uint32_t> added{};
  type_versions earlier_types{}; ///< The versions before the last change of any type.

  friend bool operator==(const version_record&, const version_record&) = default;
};

template <class F>
auto inspect(F& f, version_record& x) {
  return f(x.serial, x.program, x.added, x.earlier_types);
}

/// Precondition: the state doesn't keep itself.
program_schema schema_of(const handler_table& table);
/// The versioned types of the table's state, arguments and results. Its schema also has those of
/// the messages that any handler of the program sends.
type_versions types_used_by(const handler_table& table);
/// Whether two schemas differ only in messages and types that may belong to other kinds.
bool differ_only_elsewhere(const program_schema& a, const program_schema& b,
                           const type_versions& used);

/// The names of the messages that any handler of this program sends.
std::vector<std::string> sent_message_names();

/// What both programs can do.
program_schema common_part(const program_schema& a, const program_schema& b);
/// The record of the switch from `before` to `program`.
version_record successor(const version_record& before, program_schema program);

/// Why this program can't run groups that have switched to the record; empty if it can.
std::string why_older(const program_schema& program, const version_record& record);
/// How many messages a program drops while it begins to undo refusals, without a higher version.
/// That is most likely a slip in rewriting it as a class.
size_t messages_lost_in_conversion(const program_schema& program, const program_schema& agreed);

/// The first type of which `found` has a newer version than the record, in words; or empty.
std::string describe_newer_type(const type_versions& found, const version_record& record);

/// Whether a group that runs `current` switches to `next`. A switch never lowers a version.
bool supersedes(const version_record& next, const version_record& current);
/// The record that two nodes agree on once each knows the other's. Commutative.
version_record merge(const version_record& a, const version_record& b);
/// Tells records apart. 0 only for the empty one.
uint64_t fingerprint(const version_record& x);

} // namespace caucus::upgrades
