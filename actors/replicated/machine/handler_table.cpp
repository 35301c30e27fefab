#include "caucus/detail/handler_table.hpp"

#include "actors/replicated/machine/request_parts.hpp"
#include "actors/replicated/machine/written_error.hpp"
#include "actors/upgrades/atom_spellings.hpp"
#include "caucus/detail/handler_values.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"
#include "caucus/detail/spelling/error_category.hpp"

#include <caf/message_builder.hpp>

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

namespace handlers {

void write_error(const caf::error& what, std::string& to) {
  std::vector<std::string> texts;
  const auto& context = what.context();
  const auto reason = refusal_of(what);
  for (size_t i = 0; i < (reason ? 1 : context.size()); ++i)
    texts.push_back(context.match_element<std::string>(i) ? context.get_as<std::string>(i)
                                                          : spelling::text_at(context, i));
  to.push_back(1);
  if (archive_writer{to}(what.code(), static_cast<uint64_t>(what.category()), texts)
      || (reason && archive_writer{to}(reason->code, reason->http_status())))
    throw std::runtime_error{"its error can't be written"};
}

caf::error read_error(archive_reader& from, caf::error& what) {
  uint8_t code = 0;
  uint64_t category = 0;
  std::vector<std::string> texts;
  if (auto failed = from(code, category, texts))
    return failed;
  caf::message_builder context;
  for (const auto& text : texts)
    context.append(text);
  what = make_error(code, category, context.to_message());
  if (from.at_end())
    return {};
  refusal reason{{}, texts.empty() ? "" : texts.front()};
  if (auto failed = from(reason.code, reason.status))
    return failed;
  what = with_refusal(what, reason);
  return {};
}

} // namespace handlers
} // namespace caucus
