#include "actors/modules/keys/kept_numbers.hpp"

namespace caucus::modules {

// No named actor has the empty name, so no caller can use these keys.
uint64_t kept_numbers::find(std::string_view name) const {
  const auto kept = keys_.find(context_.now, {.actor = "", .key = name});
  return kept ? messaging::decode<uint64_t>(std::string_view{*kept}.substr(1)) : 0;
}

void kept_numbers::keep(std::string_view name, uint64_t number, bool is_in_use) {
  const std::chrono::milliseconds lifetime = std::chrono::days{is_in_use ? 366 : 90};
  auto now = context_.now;
  now.index = index_t{hash_of_bytes(name)}; // It tells apart the keys that expire at one time.
  context_.announce(keys_.add(
    now, {.actor = "", .key = name, .timeout_ms = static_cast<uint64_t>(lifetime.count())},
    messaging::encode(number)));
}

} // namespace caucus::modules
