#pragma once

#include "actors/modules/calls/call_executor.hpp"
#include "actors/modules/indexes/index_table.hpp"
#include "actors/modules/states/named_states.hpp"

namespace caucus::heads {

inline constexpr modules::head_id indexes{4};

} // namespace caucus::heads

namespace caucus::modules {

/// Keeps a shard's indexes in step with its states, and searches them (ADR 0068). It has to come
/// after `collections`, because an index may read elements.
class indexes final : public machine_module {
public:
  indexes(machine_context& context, named_states& states, const call_executor& calls)
    : table{context.records, data_model::of(context.program), states.reader()},
      context_{context},
      states_{states},
      calls_{calls} {}

  void declare(command_table& own) override;
  void declare_copies(copy_table& own) override { own.add_values(heads::indexes, table); }
  void prepare(change_set& change) override;
  void commit(change_set& change) override;
  void publish(actor_gauge& gauge) override {
    gauge.outdated_indexes.store(table.count_outdated(), std::memory_order_relaxed);
  }
  void on_version_change() override;
  void on_restore() override;

  /// The name up to which one step should fill this index. Empty: to its end.
  [[nodiscard]] std::string plan_filling(uint32_t id) const;
  void fill(uint32_t id, const std::string& last_actor);

  data::index_table table;

private:
  [[nodiscard]] data::index_table::entry_list
  entries_of(std::string_view actor, std::optional<std::string_view> stored) const;
  [[nodiscard]] reply<std::vector<data::index_entry>> search(const data::index_query& query) const;
  [[nodiscard]] apply_result read_match(const data::match_query& query) const;

  machine_context& context_;
  const named_states& states_;
  const call_executor& calls_;
  /// Between `prepare` and `commit`. Nothing if the change leaves the indexes as they are.
  std::optional<data::index_table::entry_list> old_entries_;
};

} // namespace caucus::modules
