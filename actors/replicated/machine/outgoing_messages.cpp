// The types of messages that this program's replicated actors send.

#include "caucus/detail/handler_values.hpp"

#include "actors/upgrades/atom_spellings.hpp"

#include <map>
#include <mutex>

namespace caucus::handlers {

namespace {

struct outgoing_kinds {
  std::mutex mutex; ///< A library that is loaded later registers its own.
  std::map<std::string, message_reader> readers;
};

/// Made at its first use: those who register run before `main`, in any order.
outgoing_kinds& kinds() {
  static outgoing_kinds all;
  return all;
}

} // namespace

bool register_outgoing(const std::string& name, message_reader read) {
  auto& all = kinds();
  const std::lock_guard guard{all.mutex};
  return all.readers.emplace(name, read).first->second == read;
}

message_reader find_outgoing(const std::string& name) {
  auto& all = kinds();
  const std::lock_guard guard{all.mutex};
  auto found = all.readers.find(name);
  if (found == all.readers.end())
    found = all.readers.find(upgrades::other_spelling(name));
  return found == all.readers.end() ? nullptr : found->second;
}

} // namespace caucus::handlers
