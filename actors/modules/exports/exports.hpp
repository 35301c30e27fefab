#pragma once

#include "actors/data/actor_records.hpp"
#include "actors/modules/exports/shard_exporter.hpp"
#include "actors/modules/states/named_states.hpp"
#include "actors/modules/timers/timer_table.hpp"

namespace caucus::modules {

/// Answers the queries of an export (ADR 0068). Nothing of it is replicated.
class exports final : public machine_module {
public:
  exports(const machine_context& context, const module_list& all, const named_states& states,
          const messaging::timer_table& timers)
    : exporter{context.records, context.program},
      context_{context},
      all_{all},
      states_{states},
      timers_{timers} {}

  void declare(command_table& table) override {
    table.add_query<data::export_query>(commands::export_actors, [this](const auto& x) {
      return read(x, !is_workflow(context_.program));
    });
    table.add_query<data::export_query>(commands::export_states, [this](const auto& x) {
      const auto found = read(x, false);
      return found.refused() != nullptr ? reply<data::export_page>{*found.refused()}
                                        : found.value().page;
    });
  }
  void on_restore() override { exporter.clear(); }

  shard_exporter exporter;

private:
  reply<data::checked_export_page> read(const data::export_query& query, bool with_timers) {
    if (context_.terms && context_.terms->limits_state)
      return refusal{"version_mismatch", "the kind is being upgraded (see caucus kinds)", 503};
    shard_exporter::request asked{query, states_.format(), with_timers, timers_.size() != 0};
    all_.for_each(&machine_module::count_unexported, asked.left_out);
    return exporter.read(std::move(asked));
  }

  const machine_context& context_;
  const module_list& all_;
  const named_states& states_;
  const messaging::timer_table& timers_;
};

} // namespace caucus::modules
