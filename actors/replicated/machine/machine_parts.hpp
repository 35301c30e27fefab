#pragma once

#include "actors/modules/common/module_list.hpp"
#include "actors/modules/common/state_store.hpp"
#include "actors/outcomes/outcome_entry.hpp"

namespace caucus {

namespace modules {
class call_executor;
class collections;
class dead_letters;
class digests;
class exports;
class feed;
class imports;
class indexes;
class mail;
class named_states;
class outside_calls;
class pauses;
class pending_effects;
class recent_changes;
class single_state;
class timers;
class trace;
class versions;
} // namespace modules

/// The modules of one machine. The constructor lists them all. A module has a pointer here only if
/// the machine calls it directly, or if snapshots have more of it than its records.
struct machine_parts {
  /// With `committed`, they are those of that shard's draft.
  machine_parts(handler_table program, machine_listener listener, std::string group,
                const modules::machine_context* committed = nullptr);

  /// These pass a command or a query on to its module.
  apply_result execute(std::string_view command);
  [[nodiscard]] apply_result evaluate(std::string_view query) const;

  modules::machine_context context;
  modules::module_list all{context};

  modules::versions* versions = nullptr;
  modules::trace* trace = nullptr;
  modules::pauses* pauses = nullptr;
  modules::dead_letters* dead_letters = nullptr;
  modules::pending_effects* effects = nullptr;
  modules::state_store* states = nullptr; ///< `single` or `named`.
  modules::call_executor* calls = nullptr;
  modules::mail* mail = nullptr;
  modules::outside_calls* outside_calls = nullptr;
  modules::timers* timers = nullptr;
  modules::recent_changes* changes = nullptr;
  modules::digests* digests = nullptr;

  modules::single_state* single = nullptr; ///< Only in a plain group.

  // Only in a shard.
  modules::collections* collections = nullptr;
  modules::named_states* named = nullptr;
  modules::indexes* indexes = nullptr;
  modules::feed* feed = nullptr;
  modules::imports* imports = nullptr;
  modules::exports* exports = nullptr;
  outcomes::outcome_chain chain;
};

} // namespace caucus
