#pragma once

#include "actors/data/data_model.hpp"
#include "actors/data/element_reader.hpp"
#include "actors/data/state_bytes.hpp"

namespace caucus {

/// Makes an object of a stored state, or of the initial one. Its collections read through `reader`.
inline state_operations::pointer load_actor(const handler_table& table,
                                            std::optional<std::string_view> stored,
                                            data::element_reader* reader,
                                            const type_versions* limits = nullptr) {
  auto state = table.state.make({});
  if (table.model != nullptr && reader != nullptr) {
    reader->reset();
    for (const auto& field : table.model->collections)
      if (table.model->is_stored(field, limits)) // The old program counts no writes to the others.
        field.thunks->in(state.get()).source = reader;
  }
  if (stored)
    load_state(table.state, state.get(), *stored);
  return state;
}

} // namespace caucus
