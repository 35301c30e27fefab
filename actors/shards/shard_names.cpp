#include "actors/shards/shard_names.hpp"

#include "base/utf8.hpp"
#include "caucus/named_actors.hpp"

namespace caucus {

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
