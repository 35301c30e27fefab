#pragma once

#include "actors/modules/feed/change_feed.hpp"
#include "actors/modules/imports/import_runs.hpp"
#include "actors/modules/indexes/indexes.hpp"
#include "actors/modules/maintenance/commands.hpp"

namespace caucus::heads {

inline constexpr modules::head_id maintenance{6};

} // namespace caucus::heads

namespace caucus::modules {

/// Paces a shard's work in the background: it fills indexes, frees dropped collections, trims the
/// feed, and forgets abandoned imports (ADR 0068).
class maintenance final : public machine_module {
public:
  maintenance(machine_context& context, indexes& searched, data::element_store& elements,
              data::change_feed& changes, data::import_runs& runs)
    : context_{context}, indexes_{searched}, elements_{elements}, feed_{changes}, imports_{runs} {}

  void declare(command_table& table) override;
  void declare_copies(copy_table& table) override {
    table.add_values(heads::maintenance, next_step_ns_);
  }
  void prepare(change_set& change) override;
  void publish(actor_gauge& /*gauge*/) override { context_.announce(next_snapshot_ns()); }
  int64_t add_to_agenda(agenda& due, const agenda_query& asked) override;
  void on_restore() override { next_step_ns_ = 0; }

private:
  /// A replica makes a snapshot only after a new entry. So a shard that has shrunk gets steps until
  /// its old snapshots are gone.
  [[nodiscard]] int64_t next_snapshot_ns() const;
  void take_step(const data::maintenance_step& step);

  machine_context& context_;
  indexes& indexes_;
  data::element_store& elements_;
  data::change_feed& feed_;
  data::import_runs& imports_;
  int64_t next_step_ns_ = 0; ///< Snapshots don't have it.
};

} // namespace caucus::modules
