#include "actors/call/envelope.hpp"

#include <cstring>

namespace caucus {

namespace {

/// The part's byte, and a text behind its length.
std::string encode_part(own_command id, std::string_view text) {
  auto bytes = head_of(id);
  records::append_length(bytes, text.size());
  return bytes.append(text);
}

/// Removes such a part from the front. A damaged one stays, and is then read as the message id 0.
std::optional<std::string_view> take_part(own_command id, std::string_view& bytes) {
  if (own_command_in(bytes) != id)
    return std::nullopt;
  auto rest = bytes.substr(own_prefix.size() + 1);
  const auto length = records::take_length(rest);
  if (!length || *length > rest.size())
    return std::nullopt;
  bytes = rest.substr(*length);
  return rest.substr(0, *length);
}

template <class Number>
bool take_number(std::string_view& bytes, Number& number) {
  if (bytes.size() < sizeof number)
    return false;
  std::memcpy(&number, bytes.data(), sizeof number);
  bytes.remove_prefix(sizeof number);
  return true;
}

} // namespace

std::optional<call_envelope> call_envelope::parse(std::string_view bytes) {
  call_envelope call;
  if (const auto key = take_part(commands::keyed, bytes)) {
    call.key = idempotency_key{*key};
    if (!take_number(bytes, call.key->timeout_ms))
      return std::nullopt;
  }
  const auto request = bytes;
  call.actor = take_part(commands::named, bytes);
  const auto actor_part = request.substr(0, request.size() - bytes.size());
  call.visitor = take_part(commands::visitor, bytes).value_or("");
  call.request_bytes =
    call.visitor.empty() ? std::array{request, std::string_view{}} : std::array{actor_part, bytes};
  if (!take_number(bytes, call.message) || call.message == 0)
    return std::nullopt;
  call.arguments = bytes;
  return call;
}

std::string call_envelope::encode() const {
  auto bytes = key ? keyed_prefix(key->text, key->timeout_ms) : "";
  if (actor)
    bytes += named_prefix(*actor);
  if (!visitor.empty())
    bytes += visitor_prefix(visitor);
  bytes += messaging::encode(message);
  bytes += arguments;
  return bytes;
}

std::string keyed_prefix(std::string_view key, uint64_t timeout_ms) {
  return encode_part(commands::keyed, key) + messaging::encode(timeout_ms);
}

std::string named_prefix(std::string_view actor) { return encode_part(commands::named, actor); }

std::string visitor_prefix(std::string_view encoded) {
  return encode_part(commands::visitor, encoded);
}

shared_bytes encode_request(const handler_row& row, const spelling::content& asked,
                            std::string_view prefix) {
  thread_local std::string bytes; // Keeps its memory from request to request.
  bytes.assign(prefix).append(reinterpret_cast<const char*>(&row.id), sizeof row.id);
  if (auto failed = row.write_arguments(asked, bytes))
    throw std::invalid_argument{to_string(failed)};
  return shared_bytes::copy_of(bytes);
}

} // namespace caucus
