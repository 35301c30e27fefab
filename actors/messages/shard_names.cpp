#include "actors/messages/shard_names.hpp"

#include "caucus/named_actors.hpp"

namespace caucus {

namespace {

/// The length of the character at the front; 0 if it is malformed (RFC 3629, section 4).
size_t utf8_length(std::string_view text) {
  const auto byte = [&](size_t i) { return static_cast<unsigned char>(text[i]); };
  const auto first = byte(0);
  if (first < 0x80)
    return 1;
  const size_t length = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  if (first < 0xc2 || first > 0xf4 || text.size() < length)
    return 0;
  const int second_min = first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80;
  const int second_max = first == 0xed ? 0x9f : first == 0xf4 ? 0x8f : 0xbf;
  if (byte(1) < second_min || byte(1) > second_max)
    return 0;
  for (size_t i = 2; i < length; ++i)
    if ((byte(i) & 0xc0) != 0x80)
      return 0;
  return length;
}

} // namespace

result<void> check_actor_name(std::string_view name) {
  if (name.empty() || name.size() > actor_name_bytes_max)
    return error{errc::invalid_argument,
                 "an actor's name has 1 to " + std::to_string(actor_name_bytes_max)
                   + " bytes, and this one has " + std::to_string(name.size())};
  for (size_t at = 0, length = 0; at < name.size(); at += length)
    if (length = utf8_length(name.substr(at)); length == 0)
      return error{errc::invalid_argument,
                   "an actor's name is UTF-8 text, and this one isn't at byte "
                     + std::to_string(at)};
  return {};
}

} // namespace caucus
