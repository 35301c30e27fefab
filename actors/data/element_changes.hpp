#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace caucus::data {

/// What one command does to an actor's collections.
struct element_changes {
  std::vector<std::pair<std::string, std::optional<std::string>>> records{};
  std::vector<uint64_t> dropped{};
  uint64_t new_collections = 0;
  uint64_t bytes = 0;        ///< Of the new values.
  bool loses_fields = false; ///< The group's version can't hold one of them.
};

} // namespace caucus::data
