#pragma once

#include "actors/named/kind_client.hpp"

namespace caucus {

/// The first `limit` names that begin with `prefix` and come behind `after`.
struct name_page {
  std::string prefix;
  std::string after;
  uint32_t limit = 0;
};

/// Asks each shard of a kind for its first page, and merges them. `done` runs on any thread.
void list_names(const std::shared_ptr<kind_client>& kind, name_page page,
                std::function<void(const result<std::set<std::string>>&)> done);

} // namespace caucus
