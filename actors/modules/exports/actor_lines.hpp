#pragma once

#include "actors/data/data_model.hpp"
#include "actors/modules/imports/commands.hpp"
#include "actors/modules/timers/portable_timer.hpp"
#include "actors/shards/import_limits.hpp"

namespace caucus {

/// A line that can't be read, or a value that can't be written without loss.
struct invalid_line : std::runtime_error {
  using std::runtime_error::runtime_error;
};

inline const json_codec::value* find_member(const json_codec::value& line, std::string_view name) {
  const auto member = std::ranges::find(line.children, name, &json_codec::value::key);
  return member != line.children.end() ? &*member : nullptr;
}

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
  /// The same, unless an import wouldn't give this state again. Then the line has its stored bytes.
  /// Clears the state's collections.
  [[nodiscard]] std::string export_state(std::string_view actor, void* state) const;
  [[nodiscard]] std::string
  export_element(std::string_view actor, const data_model::collection& field,
                 const std::pair<std::string, std::string>& element) const;
  /// Nothing if an import would refuse it.
  [[nodiscard]] std::optional<std::string>
  export_timer(std::string_view actor, const messaging::portable_timer& timer) const;

  [[nodiscard]] static json_codec::value parse_object(std::string_view line);
  /// An element, a timer or a whole state, without its numbers.
  [[nodiscard]] data::import_item parse(const json_codec::value& line) const;

private:
  [[nodiscard]] std::string save_without_elements(void* state) const;
  [[nodiscard]] std::string parse_state(const json_codec::value& line) const;
  void parse_element(const json_codec::value& line, data::import_item& into) const;
  /// Empty if an import takes it.
  [[nodiscard]] std::string objection_to(const messaging::portable_timer& timer) const;
  void parse_timer(const json_codec::value& line, data::import_item& into) const;
  /// The line that `write_json` makes, if an import would read it as `value`. Otherwise `beginning`
  /// with the stored bytes.
  [[nodiscard]] std::string json_or_stored(const std::function<std::string()>& write_json,
                                           const std::function<std::string()>& value,
                                           const std::string& beginning) const;
  [[nodiscard]] std::string parse_stored(const json_codec::value& line) const;
  /// A hash of the fields of the state and its collections.
  [[nodiscard]] std::string layout() const;

  const handler_table& table_;
  const data_model& model_;
};

} // namespace caucus
