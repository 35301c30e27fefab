#include "actors/modules/versions/conversion.hpp"

#include "actors/call/envelope.hpp"
#include "actors/upgrades/atom_spellings.hpp"

namespace caucus {

const handler_row* find_row(std::span<const handler_row> rows, uint32_t id) {
  auto found = std::ranges::find(rows, id, &handler_row::id);
  if (found == rows.end())
    found =
      std::ranges::find(rows, id, [](const handler_row& x) { return upgrades::other_id(x.name); });
  return found == rows.end() ? nullptr : &*found;
}

std::optional<shared_bytes> convert_request(std::span<const handler_row> rows,
                                            std::string_view request, const type_versions& limits,
                                            bool may_lose_fields) {
  auto call = limits.empty() ? std::nullopt : call_envelope::parse(request);
  const auto* row = call ? find_row(rows, call->message) : nullptr;
  if (row == nullptr || row->versioned_arguments.convert == nullptr)
    return std::nullopt;
  conversion older{.limits = limits};
  try { // The application's `inspect`. The group says what is wrong with such a request.
    if (row->versioned_arguments.convert(call->arguments, older) || !older.has_lowered()
        || older.bytes == call->arguments)
      return std::nullopt;
    conversion whole;
    conversion kept;
    if (!may_lose_fields
        && (row->versioned_arguments.convert(call->arguments, whole)
            || row->versioned_arguments.convert(older.bytes, kept) || kept.bytes != whole.bytes))
      return std::nullopt;
  } catch (const std::exception&) {
    return std::nullopt;
  }
  call->arguments = older.bytes;
  return shared_bytes::copy_of(call->encode());
}

} // namespace caucus
