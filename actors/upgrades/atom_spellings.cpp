#include "actors/upgrades/atom_spellings.hpp"

#include "caucus/detail/handler_values.hpp"

#include <algorithm>
#include <array>

namespace caucus::upgrades {

namespace {

constexpr std::string_view atom_suffix = "_atom";

constexpr auto predefined_atoms = std::to_array<std::string_view>(
  {"add",     "close",    "connect", "contact", "delete",    "demonitor", "div",     "flush",
   "forward", "get",      "idle",    "join",    "leave",     "link",      "migrate", "monitor",
   "mul",     "ok",       "open",    "pending", "ping",      "pong",      "publish", "put",
   "receive", "redirect", "reset",   "resolve", "spawn",     "stream",    "sub",     "subscribe",
   "sys",     "tick",     "timeout", "unlink",  "unpublish", "update",    "wait_for"});

/// An atom of CAF 0.17 has at most ten characters.
constexpr auto shortened_atoms = std::to_array<std::pair<std::string_view, std::string_view>>(
  {{"pub_udp", "publish_udp_atom"},
   {"unpub_udp", "unpublish_udp_atom"},
   {"unsubscrib", "unsubscribe_atom"}});

std::string respell_word(std::string_view word) {
  for (const auto& [older, newer] : shortened_atoms)
    if (word == older || word == newer)
      return std::string{word == older ? newer : older};
  const bool is_newer = word.ends_with(atom_suffix);
  const auto stem = word.substr(0, word.size() - (is_newer ? atom_suffix.size() : 0));
  if (!std::ranges::binary_search(predefined_atoms, stem))
    return std::string{word};
  return std::string{stem}.append(is_newer ? "" : atom_suffix);
}

} // namespace

std::string other_spelling(std::string_view message) {
  std::string respelled;
  while (!message.empty()) {
    const auto word = message.substr(0, std::max<size_t>(message.find_first_of("(), "), 1));
    respelled += respell_word(word);
    message.remove_prefix(word.size());
  }
  return respelled;
}

uint32_t other_id(std::string_view message) { return handlers::hash_of(other_spelling(message)); }

} // namespace caucus::upgrades
