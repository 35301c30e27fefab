#include "actors/replicated/machine/handler_kinds.hpp"

#include <algorithm>

namespace caucus {

std::string objection_to(const handler_kinds& told, std::span<const handler_row> messages) {
  auto ids = told.commands;
  ids.insert(ids.end(), told.queries.begin(), told.queries.end());
  const auto is_known = [&](const handler_row& row) {
    return std::find(ids.begin(), ids.end(), row.id) != ids.end();
  };
  // A node with some of the messages may run an older version of the program.
  if (!messages.empty() && std::none_of(messages.begin(), messages.end(), is_known))
    return "the node's program has no handler for " + messages.front().name;
  for (const auto& row : messages) {
    const auto found = static_cast<size_t>(std::find(ids.begin(), ids.end(), row.id) - ids.begin());
    const auto result = found < told.results.size() ? told.results[found] : std::string{};
    if (!result.empty() && !row.result.empty() && result != row.result)
      return "the node's program answers " + row.name + " with " + result
             + ", and this program expects " + row.result
             + ": build both with the same interface of the actor";
  }
  return {};
}

} // namespace caucus
