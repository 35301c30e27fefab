#include "actors/replicated/machine/request_parts.hpp"

#include "actors/replicated/machine/own_commands.hpp"
#include "actors/upgrades/atom_spellings.hpp"

#include <cstring>

namespace caucus {

std::optional<std::pair<uint32_t, std::string_view>> split_message(std::string_view bytes) {
  uint32_t id = 0;
  if (bytes.size() < sizeof id)
    return std::nullopt;
  std::memcpy(&id, bytes.data(), sizeof id);
  return std::pair{id, bytes.substr(sizeof id)};
}

std::optional<request_parts> request_parts::of(std::string_view request) {
  request_parts parts;
  auto rest = request;
  if (const auto keyed = split_keyed(rest)) {
    parts.has_key = true;
    rest = keyed->request;
  }
  if (const auto named = split_named(rest))
    rest = named->second;
  rest = split_visitor(rest).second;
  const auto message = split_message(rest);
  if (!message || rest.starts_with(own_prefix))
    return std::nullopt;
  std::tie(parts.message, parts.arguments) = *message;
  parts.head = request.substr(0, request.size() - parts.arguments.size());
  return parts;
}

const handler_row* find_row(std::span<const handler_row> rows, uint32_t id) {
  auto found = std::ranges::find(rows, id, &handler_row::id);
  if (found == rows.end())
    found =
      std::ranges::find(rows, id, [](const handler_row& x) { return upgrades::other_id(x.name); });
  return found == rows.end() ? nullptr : &*found;
}

std::optional<shared_bytes> convert_request(std::span<const handler_row> rows,
                                            std::string_view request, const type_versions& limits) {
  const auto parts = limits.empty() ? std::nullopt : request_parts::of(request);
  const auto* row = parts ? find_row(rows, parts->message) : nullptr;
  if (row == nullptr || row->versioned_arguments.convert == nullptr)
    return std::nullopt;
  conversion older{.limits = limits, .bytes = std::string{parts->head}};
  try { // The application's `inspect`. The group says what is wrong with such a request.
    if (row->versioned_arguments.convert(parts->arguments, older) || !older.has_lowered()
        || older.bytes == request)
      return std::nullopt;
  } catch (const std::exception&) {
    return std::nullopt;
  }
  return shared_bytes::copy_of(older.bytes);
}

} // namespace caucus
