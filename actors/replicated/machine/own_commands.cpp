#include "actors/replicated/machine/own_commands.hpp"

#include "actors/message_state/formats.hpp"
#include "actors/tables/record.hpp"

namespace caucus {

namespace {

/// The command's byte, and a text behind its length.
std::string prefix_with(own_command kind, std::string_view text) {
  std::string bytes{own_prefix};
  bytes.push_back(static_cast<char>(kind));
  tables::append_length(bytes, text.size());
  return bytes.append(text);
}

/// The text of such a prefix, and what follows it.
std::optional<std::pair<std::string_view, std::string_view>> split_prefix(own_command kind,
                                                                          std::string_view bytes) {
  if (bytes.size() <= own_prefix.size() || !bytes.starts_with(own_prefix)
      || bytes[own_prefix.size()] != static_cast<char>(kind))
    return std::nullopt;
  bytes.remove_prefix(own_prefix.size() + 1);
  const auto length = tables::take_length(bytes);
  if (!length || *length > bytes.size())
    return std::nullopt;
  return std::pair{bytes.substr(0, *length), bytes.substr(*length)};
}

} // namespace

std::string named_prefix(std::string_view actor) { return prefix_with(own_command::named, actor); }

std::optional<std::pair<std::string_view, std::string_view>> split_named(std::string_view bytes) {
  return split_prefix(own_command::named, bytes);
}

std::string visitor_prefix(std::string_view encoded) {
  return prefix_with(own_command::visitor, encoded);
}

std::pair<std::string_view, std::string_view> split_visitor(std::string_view bytes) {
  return split_prefix(own_command::visitor, bytes).value_or(std::pair{std::string_view{}, bytes});
}

std::string keyed_prefix(std::string_view key, uint64_t timeout_ms) {
  return prefix_with(own_command::keyed, key) + messaging::encode(timeout_ms);
}

std::optional<keyed_request> split_keyed(std::string_view bytes) {
  const auto parts = split_prefix(own_command::keyed, bytes);
  if (!parts || parts->second.size() < sizeof(uint64_t))
    return std::nullopt;
  const auto& [key, rest] = *parts;
  return keyed_request{key, messaging::decode<uint64_t>(rest.substr(0, sizeof(uint64_t))),
                       rest.substr(sizeof(uint64_t))};
}

bool is_own(const shared_bytes& command, own_command kind) {
  const auto text = command.view();
  return text.size() > own_prefix.size() && text.starts_with(own_prefix)
         && text[own_prefix.size()] == static_cast<char>(kind);
}

shared_bytes encode_nothing() { return shared_bytes::copy_of(own_prefix); }

shared_bytes encode_arrived(const std::vector<uint64_t>& ids) {
  return encode_own(own_command::arrived, ids);
}

shared_bytes encode_due(uint64_t id) { return encode_own(own_command::due, id); }

shared_bytes encode_vote(const digest_vote& x) { return encode_own(own_command::compare, x); }

shared_bytes encode_found(const found_actor& x) { return encode_own(own_command::found, x); }

shared_bytes encode_effects_after(uint64_t id) {
  return encode_own(own_command::effects_after, id);
}

std::vector<effect> read_effects(const shared_bytes& answer) {
  std::vector<effect> found;
  if (archive_reader{answer.view()}(found))
    throw std::runtime_error{"effects don't decode"};
  return found;
}

} // namespace caucus
