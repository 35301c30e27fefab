#pragma once

#include "actors/data/actor_records.hpp"
#include "actors/modules/exports/shard_exporter.hpp"
#include "actors/modules/states/named_states.hpp"

namespace caucus::modules {

/// Answers the queries of an export (ADR 0068). Nothing of it is replicated.
class exports final : public machine_module {
public:
  exports(const machine_context& context, const named_states& states)
    : context_{context}, states_{states} {}

  void declare(command_table& table) override {
    table.add_query<data::export_query>(commands::export_actors,
                                        [this](const auto& x) { return read(x); });
  }
  void declare_copies(copy_table& table) override {
    table.watch(key_spaces::actor, [this](auto&&...) { exporter_.expire(context_.now.wall_ns); });
  }
  void commit(change_set& /*change*/) override { exporter_.expire(context_.now.wall_ns); }
  void on_restore() override { exporter_.clear(); }

private:
  reply<data::export_page> read(const data::export_query& query) {
    if (context_.terms && context_.terms->limits_state)
      return refusal{"version_mismatch", "the kind is being upgraded (see caucus kinds)", 503};
    return exporter_.read(query, context_.now.wall_ns, states_.format());
  }

  const machine_context& context_;
  const named_states& states_;
  shard_exporter exporter_{context_.records, context_.program};
};

} // namespace caucus::modules
