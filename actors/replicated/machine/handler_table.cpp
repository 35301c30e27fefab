#include "caucus/detail/handler_table.hpp"

#include "actors/modules/versions/conversion.hpp"
#include "actors/replicated/machine/actor_machine.hpp"
#include "actors/upgrades/atom_spellings.hpp"
#include "actors/upgrades/program.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"

#include <algorithm>

namespace caucus {

const handler_row* handler_table::find(const spelling::content& asked) const {
  const auto found = std::find_if(rows.begin(), rows.end(),
                                  [&](const handler_row& row) { return row.matches(asked); });
  return found == rows.end() ? nullptr : &*found;
}

const handler_row* handler_table::find(uint32_t id) const { return find_row(rows, id); }

const handler_row* handler_table::find_command(const std::string& name) const {
  auto found = std::ranges::find(rows, name, &handler_row::name);
  if (found == rows.end())
    found = std::ranges::find(rows, upgrades::other_spelling(name), &handler_row::name);
  return found == rows.end() || !found->is_command ? nullptr : &*found;
}

result<void> check_message_names(const handler_table& table) {
  if (table.objection != nullptr)
    return error{errc::invalid_argument, table.objection};
  if (table.model != nullptr && !table.is_sharded)
    return error{
      errc::invalid_argument,
      "only named actors have collections and indexes, or are workflows: use offer_actors"};
  for (const auto& row : table.rows)
    if (row.id == 0 || row.id == upgrades::undoes_refusals_id || table.find(row.id) != &row)
      return error{errc::invalid_argument, "two messages of its interface have names with the same "
                                           "hash: rename one"};
  std::set<std::string_view> exposed;
  for (const auto& x : table.exposed_messages()) {
    if (!exposed.insert(x.name).second)
      return error{errc::invalid_argument, "two exposed messages are called '" + x.name
                                             + "': expose only one, or give it another name"};
    const std::set<std::string_view> arguments{x.argument_names.begin(), x.argument_names.end()};
    if (arguments.size() != x.argument_names.size() || arguments.contains(""))
      return error{errc::invalid_argument,
                   "each argument of the exposed message '" + x.name + "' needs a name of its own"};
  }
  return {};
}

} // namespace caucus
