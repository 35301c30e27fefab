#pragma once

#include "actors/modules/common/agenda.hpp"
#include "actors/modules/common/change_set.hpp"
#include "actors/modules/common/command_table.hpp"
#include "actors/modules/common/copy_table.hpp"
#include "actors/modules/common/machine_context.hpp"

#include <nlohmann/json_fwd.hpp>

namespace caucus::modules {

/// An inspection delays the group's commands, so `describe_actor` lists at most so many items.
inline constexpr size_t described_items_max = 20;

/// One feature of a replicated actor's machine, such as timers or the feed. It owns its commands
/// and its records, and sees only what its constructor takes (docs/contributing/add-a-module.md).
///
/// The machine calls each function for all modules in the order of `machine_parts`, unless it says
/// otherwise. In a plain group, whatever changes records must do the same on every replica. In a
/// shard, commands run only in the leader's draft, and queries only on the committed state.
class machine_module {
public:
  machine_module() = default;
  machine_module(const machine_module&) = delete;
  machine_module& operator=(const machine_module&) = delete;
  virtual ~machine_module() = default;

  /// Adds the module's commands, queries and key spaces.
  virtual void declare(command_table& /*table*/) {}
  /// In a shard: says how what the module keeps in memory follows the leader's outcomes. Its
  /// records are copied anyway.
  virtual void declare_copies(copy_table& /*table*/) {}

  // For each `change_set`. A handler that throws makes none, nor does one whose refusal is undone.
  // An import and an operator's erasure make one without a `call.row`, and skip `admit`.

  /// An error refuses the command as not executed. A plain group has to copy its state for that, so
  /// it asks only for commands from outside, and only while a module `has_full_queue`.
  [[nodiscard]] virtual result<void> admit(const change_set& /*change*/) const { return {}; }
  /// Whether `admit` may now refuse a command from outside because too much work is waiting.
  [[nodiscard]] virtual bool has_full_queue() const { return false; }
  /// Runs in all modules before any `commit`, for work that has to precede another module's. The
  /// command can't be refused any more.
  virtual void prepare(change_set& /*change*/) {}
  /// Writes the module's records.
  virtual void commit(change_set& /*change*/) {}

  /// On the leader: adds the commands that are due, and returns the log time at which the next one
  /// is. It changes no record. Later modules come first, so that timers get the room that is left.
  virtual int64_t add_to_agenda(agenda& /*due*/, const agenda_query& /*asked*/) {
    return messaging::never_ns;
  }
  /// Shrinks a cache whose share of the node's memory is asked for.
  virtual void release_memory() {}
  /// After each entry, if the context has a gauge: updates the figures that other threads read.
  virtual void publish(actor_gauge& /*gauge*/) {}
  /// Adds fields to what `caucus inspect --json` shows of an actor. Sets `is_complete` to false if
  /// it ends early.
  virtual void describe_actor(std::string_view /*actor*/, nlohmann::json& /*page*/) const {}

  /// Counts what the module holds for actors, and an export can't carry. An import refuses a file
  /// that lacks any of it.
  virtual void count_unexported(std::map<std::string, uint64_t>& /*counts*/) const {}

  /// The group is about to switch to the version `next`. At its first switch `previous` is null.
  virtual void before_switch(const upgrades::version_terms* /*previous*/,
                             const upgrades::version_terms& /*next*/) {}
  /// The context has other terms, after a switch or at the beginning of a snapshot.
  virtual void on_version_change() {}
  /// The group has recorded a layout for the first time.
  virtual void on_first_layout() {}
  /// A snapshot has replaced all records, or a draft begins. Rebuilds what the module keeps in
  /// memory.
  virtual void on_restore() {}
};

} // namespace caucus::modules
