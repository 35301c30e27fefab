#pragma once

#include "actors/interfaces/traced_machine.hpp"
#include "actors/outcomes/outcome_machine.hpp"
#include "caucus/detail/handler_table.hpp"

namespace caucus {

struct machine_parts;

/// The state machine of a shard, and of a group with one replicated actor. It only passes entries,
/// queries and snapshots on to its modules (ADR 0078).
class actor_machine final : public traced_machine, public outcomes::outcome_machine {
public:
  /// Throws if the table has named actors, but `group` isn't the name of a shard.
  explicit actor_machine(handler_table table, machine_listener listener = {},
                         std::string group = {});
  ~actor_machine() override;

  apply_result apply(const apply_context& entry, const shared_bytes& command) override;
  void skip(const shared_bytes& command) override;
  void pass(const apply_context& entry) override;
  [[nodiscard]] apply_result query(const shared_bytes& question) const override;
  /// In a plain group: the message that a handler has got from a client or a timer.
  [[nodiscard]] std::optional<shared_bytes> heard_as(const shared_bytes& command) const override;

  [[nodiscard]] uint64_t digest() const override;
  [[nodiscard]] std::unique_ptr<snapshot_view> take_view() const override;
  result<void> restore(snapshot_source& from) override;
  [[nodiscard]] std::optional<index_t> applied_index() const override;
  [[nodiscard]] std::string describe() const override;

  [[nodiscard]] const machine_trace* trace() const noexcept override;
  [[nodiscard]] bool wants_final_snapshot() const noexcept override;
  [[nodiscard]] std::string describe_call(const shared_bytes& command,
                                          uint64_t position) const override;
  [[nodiscard]] bool is_self_persisting() const noexcept override;
  void set_guard(call_guard* guard) noexcept override;
  void set_memory_waker(const std::function<void()>& wake) override;
  void release_memory() override;
  [[nodiscard]] outcomes::outcome_machine* as_shard() noexcept override;

  [[nodiscard]] records::record_table& records() noexcept override;
  void save_heads(persistence::saved_state& into) const override;
  void note_snapshot() const override;
  [[nodiscard]] bool has_shrunk() const noexcept override;
  [[nodiscard]] bool has_copies() const noexcept override;
  void drop_unused_copies() override;
  [[nodiscard]] bool has_changed_over() const noexcept override;
  [[nodiscard]] uint64_t predecessor() const noexcept override;
  copied copy(const apply_context& entry, const outcomes::outcome_entry& next) override;
  [[nodiscard]] std::shared_ptr<outcomes::draft> make_draft() const override;
  [[nodiscard]] std::shared_ptr<outcomes::handler_watch> watch() const override;

private:
  /// After each change of the state: updates the gauge.
  void publish();

  std::unique_ptr<machine_parts> parts_;
};

/// Whether each message can be told from the others, and from nothing, in the log and over HTTP.
result<void> check_message_names(const handler_table& table);

} // namespace caucus
