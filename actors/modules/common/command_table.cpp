#include "actors/modules/common/command_table.hpp"

namespace caucus::modules {

namespace {

/// Null if there is none.
template <class Row>
const typename Row::second_type* find_handler(const std::vector<Row>& rows,
                                              std::optional<own_command> id) {
  const auto found = std::ranges::find_if(rows, [id](const Row& x) { return x.first == id; });
  return found != rows.end() ? &found->second : nullptr;
}

} // namespace

void command_table::add_key_spaces(std::initializer_list<messaging::key_space> spaces) {
  for (const auto space : spaces) {
    const auto letter = static_cast<char>(space);
    if (key_spaces_[static_cast<uint8_t>(letter)])
      throw std::logic_error{std::string{"two modules have the key space "} + letter};
    key_spaces_.set(static_cast<uint8_t>(letter));
  }
}

void command_table::add_row(handler_list& rows, own_command id,
                            std::function<apply_result(std::string_view)> handler) {
  if (find_handler(rows, id) != nullptr)
    throw std::logic_error{"two modules have the command or query "
                           + std::to_string(static_cast<uint8_t>(id))};
  rows.emplace_back(id, std::move(handler));
}

apply_result command_table::apply(std::string_view command) const {
  if (const auto* handler = find_handler(commands_, own_command_in(command)))
    return (*handler)(command);
  throw unreadable_command{"this program is older than a command in the log"};
}

apply_result command_table::query(std::string_view question) const {
  if (const auto* handler = find_handler(queries_, own_command_in(question)))
    return (*handler)(question);
  return error{errc::rejected_by_machine,
               "this program doesn't know the query; start its newest version on this node"};
}

void command_table::skip(std::string_view command) const {
  if (const auto* handler = find_handler(skips_, own_command_in(command)))
    static_cast<void>((*handler)(command));
}

std::string command_table::describe(std::string_view command, uint64_t position) const {
  const auto* handler = find_handler(descriptions_, own_command_in(command));
  return handler != nullptr ? (*handler)(command, position) : "";
}

} // namespace caucus::modules
