#pragma once

#include "actors/data/data_model.hpp"
#include "actors/modules/imports/commands.hpp"
#include "actors/shards/import_limits.hpp"

namespace caucus {

/// A line that can't be read, or a value that can't be written without loss.
struct invalid_line : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// Converts between a kind's actors and the lines of an export
/// (docs/reference/export-and-import.md). Throws `invalid_line`, and what the application's types
/// throw.
class actor_lines {
public:
  explicit actor_lines(const handler_table& table) : table_{table}, model_{data_model::of(table)} {
    if (!table.state.import_json)
      throw invalid_line{"the kind's type has no JSON form"};
  }

  /// Ends with a line break, like all that follow.
  [[nodiscard]] std::string state_line(std::string_view actor, const void* state) const;
  /// The same, but it checks that an import gives this state again. Clears the state's collections.
  [[nodiscard]] std::string export_state(std::string_view actor, void* state) const;
  [[nodiscard]] std::string
  export_element(std::string_view actor, const data_model::collection& field,
                 const std::pair<std::string, std::string>& element) const;
  /// An element or a whole state, without its numbers.
  [[nodiscard]] data::import_item parse(std::string_view line) const;

private:
  [[nodiscard]] std::string save_without_elements(void* state) const;
  [[nodiscard]] std::string parse_state(const json_codec::value& line) const;
  void parse_element(const json_codec::value& line, data::import_item& into) const;
  void require_lossless(std::string_view line, std::string_view value) const;

  const handler_table& table_;
  const data_model& model_;
};

} // namespace caucus
