#pragma once

#include "actors/outcomes/handler_watch.hpp"
#include "actors/outcomes/outcome_entry.hpp"
#include "actors/records/record_table.hpp"
#include "caucus/state_machine.hpp"

#include <span>

namespace caucus::outcomes {

/// A shard as it will be if the leader's entries so far are committed. Only the leader has one.
class draft {
public:
  struct outcome {
    std::string_view bytes;    ///< For the log. Valid until the next `run`.
    std::string_view deferral; ///< The reason, if the call's actor has to wait. Part of `bytes`.
  };

  virtual ~draft() = default;

  /// Executes a command. `deferrals` are the reasons of those that its sender hadn't heard of.
  /// After an exception, the draft must be dropped.
  virtual outcome run(const apply_context& now, const shared_bytes& command,
                      std::span<const std::string_view> deferrals) = 0;
  /// The shard has copied the outcomes of the commands up to this index.
  virtual void forget_up_to(index_t command) = 0;
};

/// What a shard's machine can do besides executing commands from the log.
class outcome_machine {
public:
  struct copied {
    apply_result reply;
    /// How this replica's records have turned out to differ from the leader's. Empty if they don't.
    std::string_view difference{};
    bool ends_replays =
      false; ///< It is the first outcome, and handlers have run for earlier entries.
  };

  [[nodiscard]] virtual records::record_table& records() noexcept = 0;
  /// Adds what it keeps outside its records.
  virtual void save_heads(persistence::saved_state& into) const = 0;
  /// Call this for a snapshot without a view.
  virtual void note_snapshot() const = 0;
  /// Whether it wants a snapshot, because much was erased since the older ones.
  [[nodiscard]] virtual bool has_shrunk() const noexcept = 0;
  /// Whether it keeps a frozen copy of records for later queries.
  [[nodiscard]] virtual bool has_copies() const noexcept = 0;
  /// Frees those that no query has used since the last call.
  virtual void drop_unused_copies() = 0;
  /// From its first outcome on, a shard executes no command from the log.
  [[nodiscard]] virtual bool has_changed_over() const noexcept = 0;
  /// What the next entry must name in order to count.
  [[nodiscard]] virtual uint64_t predecessor() const noexcept = 0;
  /// Takes an entry that counts. Runs no handler.
  virtual copied copy(const apply_context& entry, const outcome_entry& next) = 0;
  /// The draft reads this machine's records, so both belong to one thread.
  [[nodiscard]] virtual std::shared_ptr<draft> make_draft() const = 0;
  [[nodiscard]] virtual std::shared_ptr<handler_watch> watch() const = 0;

protected:
  ~outcome_machine() = default;
};

} // namespace caucus::outcomes
