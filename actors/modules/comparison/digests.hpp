#pragma once

#include "actors/modules/common/state_store.hpp"
#include "actors/modules/comparison/commands.hpp"

namespace caucus::modules {

/// After every `compare-entries` entries, each replica writes the digest of its whole state into
/// the log. A replica whose digest isn't that of most stops.
class digests final : public machine_module {
public:
  digests(const machine_context& context, const state_store& states)
    : context_{context}, states_{states} {}

  void declare(command_table& table) override;
  void on_restore() override { votes_ = {}; }

  /// Whether the current entry needs a digest. `previous` is the index of the command before it.
  [[nodiscard]] bool is_due(index_t previous) const;
  void report(uint64_t digest);

private:
  void compare(const digest_vote& vote);

  const machine_context& context_;
  const state_store& states_;
  digest_votes votes_;
};

} // namespace caucus::modules
