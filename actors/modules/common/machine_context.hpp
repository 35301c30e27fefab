#pragma once

#include "actors/messaging/formats.hpp"
#include "actors/modules/common/machine_services.hpp"
#include "actors/records/draft_table.hpp"
#include "actors/shards/shard_names.hpp"
#include "actors/upgrades/group_version.hpp"
#include "caucus/detail/handler_table.hpp"

namespace caucus::modules {

class late_calls;

/// What all modules of one machine share. The machine is a shard with many named actors, or a
/// *plain group* with one actor, whose name is empty here.
class machine_context {
public:
  /// Throws if the program has named actors, but `name` isn't that of a shard.
  /// With `committed`, it is the context of that shard's draft.
  machine_context(handler_table handlers, machine_listener node, std::string name,
                  const machine_context* committed = nullptr);

  /// Whether a command for this name belongs to this group.
  [[nodiscard]] bool has_name(std::string_view actor) const {
    return !shard || shard_for(hash_actor_name(actor), shard->count) == *shard;
  }
  /// The name under which others know an actor. In a plain group, it is that of the group.
  [[nodiscard]] std::string_view public_name(std::string_view actor) const {
    return shard ? actor : group;
  }
  /// KIND/NAME, or the name of a plain group.
  [[nodiscard]] std::string path_of(std::string_view actor) const {
    return messaging::actor_path(kind, std::string{public_name(actor)});
  }
  /// A message that an actor of this group sends to itself.
  [[nodiscard]] messaging::envelope to_itself(std::string_view actor,
                                              handlers::encoded_message content) const;

  /// The state keeps itself on disk, so the machine doesn't replay its log.
  [[nodiscard]] bool is_self_persisting() const noexcept {
    return program.state.applied_index != nullptr;
  }
  [[nodiscard]] bool undoes_refusals() const noexcept {
    return terms && terms->scope.undoes_refusals;
  }
  /// The versions in which states are written.
  [[nodiscard]] const type_versions* type_limits() const noexcept {
    return terms ? &terms->scope.limits : nullptr;
  }
  /// Whether so much was erased that new snapshots would free most of the older ones' space.
  [[nodiscard]] bool has_shrunk() const noexcept {
    constexpr uint64_t freed_bytes_min = uint64_t{256} << 10;
    return std::ranges::max(snapshot_bytes) > 2 * table.bytes() + freed_bytes_min;
  }
  /// The refusal of a command that a group takes only once it has a `layout`.
  [[nodiscard]] std::optional<error> refusal_before_layout() const;
  /// The refusal of messages by a self-persisting state, which would forget them.
  [[nodiscard]] std::optional<error> refusal_of_messages() const;

  /// The refusal of a client's call that has to wait. Its text begins the same for each reason.
  [[nodiscard]] error deferral_of(std::string_view actor, std::string_view reason) const;

  /// Gives a named actor's handler random numbers that are fit for secrets, unless it is simulated.
  void set_random_source(context& of) const;
  /// Such a number, for a draft's own use.
  [[nodiscard]] uint64_t draw_random();

  /// For code that the shard leaves behind. While the result exists, the status names it, and the
  /// node doesn't end.
  [[nodiscard]] std::shared_ptr<void> report_late(std::string_view actor,
                                                  const std::string& message) const;

  /// Has the leader read the agenda at this log time at the latest. 0 means at once. Without a
  /// `layout` there is no agenda.
  void announce(int64_t due_ns);
  /// The leader logs this line, unless the entry is being replayed.
  void warn(std::string line) const;
  /// Limits one sort of warning to one in ten seconds of the log's time.
  [[nodiscard]] bool take_turn_to_warn(int64_t& next_ns) const;

  const handler_table program;
  const machine_listener listener;
  const std::string group;
  const std::optional<shard_id> shard; ///< Nothing in a plain group, whose `kind` is empty.
  const std::string kind;

  /// Mutable, because taking a view may move its changes to the database. Empty in a draft.
  mutable records::record_table table;
  records::memory_pool::waker memory_waker; ///< For the modules' own shares. May be null.
  /// Only in the leader's draft, where commands run before they are logged (ADR 0079).
  const std::unique_ptr<records::draft_table> draft;
  /// One of these two. Replicated: snapshots and the comparison of replicas include all of them.
  records::record_store& records;
  const std::shared_ptr<late_calls> late; ///< Only in a shard.
  /// Random, and inherited by a restored shard. 0 until the shard's first outcome.
  uint64_t salt = 0;
  bool is_copying = false; ///< The replica has begun to copy outcomes.

  apply_context now; ///< Of the current entry. Between entries, of the last one.
  /// The message of the timer or watch that the current entry executes.
  std::optional<handlers::encoded_message> due;
  upgrades::terms_ptr terms; ///< Null until the group has recorded a version.
  /// Null until the group has recorded a layout. From that entry on, timers are records, floods are
  /// contained, and the trace and the agenda are kept (ADR 0056).
  upgrades::layout_ptr layout;
  bool depends_on_program = false; ///< An entry since the loaded snapshot needs this program.
  std::array<uint64_t, 2> snapshot_bytes{}; ///< `table.bytes()` at the last two snapshots.
  /// Null without a node, and while a plain group stores nothing but its state and its effects.
  actor_board::gauge_ptr gauge;
  int64_t announced_ns = messaging::never_ns; ///< Since the agenda was last read.

private:
  [[nodiscard]] bool is_simulated() const noexcept {
    return listener.services && listener.services->is_simulated;
  }

  uint64_t simulated_draws_ = 0;
};

} // namespace caucus::modules
