#pragma once

#include "actors/modules/common/change_set.hpp"
#include "actors/modules/common/machine_context.hpp"

namespace caucus::modules {

/// Runs a handler on a state, and returns its result as the group's version has it.
std::string run_handler(const upgrades::version_terms* terms, const invocation& x, void* state,
                        effects& asked);

/// Whether a command with this result leaves no changes.
inline bool is_undone(const machine_context& context, std::string_view result) {
  return result.front() != 0 && context.undoes_refusals();
}

/// Throws `std::length_error` if another actor has asked for this result, and it can't be sent. A
/// workflow learns that by itself, and pauses.
void require_fitting_answer(const invocation& x, std::string_view reply);

/// Within a `catch` block: the result that tells a caller of the exception. Failures of this
/// replica alone are thrown on, and so are deferrals.
std::string result_of_thrown(const handler_row& row);

/// Throws `unreadable_command`, because other replicas may have a program that has the handler.
/// `row` is null, or a query's.
[[noreturn]] void throw_missing_command(const handler_row* row);

/// A hash of how this program lays out its states.
uint64_t state_format(const machine_context& context);

} // namespace caucus::modules
