#pragma once

#include "actors/outcomes/outcome_machine.hpp"
#include "actors/replicated/machine/machine_parts.hpp"

namespace caucus {

/// A second set of a shard's modules, over a `draft_table`. The leader runs commands in it, and
/// logs what they have written (ADR 0079).
class shard_draft final : public outcomes::draft {
public:
  explicit shard_draft(const machine_parts& committed);

  outcome run(const apply_context& now, const shared_bytes& command,
              std::span<const std::string_view> deferrals) override;
  void forget_up_to(index_t command) override {
    parts_.context.draft->forget_up_to(command.value());
  }

private:
  apply_result execute(std::string_view command, std::span<const std::string_view> deferrals);

  machine_parts parts_;
  /// Of the committed state. Only the shard's first outcome has it.
  std::optional<uint64_t> fingerprint_;
  std::string outcome_;
};

/// Copies the outcome that a draft has made.
outcomes::outcome_machine::copied copy_outcome(machine_parts& parts, std::string_view outcome);

} // namespace caucus
