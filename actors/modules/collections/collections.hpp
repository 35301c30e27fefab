#pragma once

#include "actors/modules/collections/element_store.hpp"
#include "actors/modules/comparison/trace.hpp"

namespace caucus::heads {

inline constexpr modules::head_id collections{3};

} // namespace caucus::heads

namespace caucus::modules {

/// The elements of a shard's `stored_map`s and `stored_list`s (ADR 0068).
class collections final : public machine_module {
public:
  collections(machine_context& context, trace& hashes)
    : elements{context.records, data_model::of(context.program)}, trace_{hashes} {}

  void declare(command_table& table) override {
    table.add_key_spaces({key_spaces::element, key_spaces::dropped_collection});
  }
  void declare_copies(copy_table& table) override {
    table.add_values(heads::collections, elements);
  }
  void commit(change_set& change) override {
    if (change.has_new_state)
      trace_.add_elements(elements.apply(std::move(change.elements)));
  }

  data::element_store elements;

private:
  trace& trace_;
};

} // namespace caucus::modules
