#include "caucus/detail/handler_table.hpp"

#include "actors/replicated/machine/request_parts.hpp"
#include "actors/upgrades/atom_spellings.hpp"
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

} // namespace caucus
