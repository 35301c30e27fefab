#pragma once

#include "caucus/snapshot.hpp"
#include "persistence/database/saved_state.hpp"

namespace caucus::records {

/// A state in the database as a snapshot. It ends before the records, because
/// `record_table::restore` takes those where they are.
class saved_source final : public snapshot_source {
public:
  explicit saved_source(persistence::saved_state from) : state{std::move(from)} {}

  result<size_t> read(std::span<std::byte> into) override {
    const auto count = rest_.copy(reinterpret_cast<char*>(into.data()), into.size());
    rest_.remove_prefix(count);
    return count;
  }

  const persistence::saved_state state;

private:
  std::string_view rest_{state.front};
};

} // namespace caucus::records
