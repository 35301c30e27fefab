#pragma once

#include "persistence/disk/saved_text.hpp"

#include <caucus/error.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace kv {

/// A node's name is either its id, or a text such as `node-1`. A text always maps to the same id,
/// which doesn't depend on the other nodes.
uint64_t id_for_name(std::string_view name);

/// Replaces the names in `a=HOST:PORT,2=HOST:PORT` by their ids. Malformed items stay unchanged.
std::string with_numeric_ids(std::string_view members);

struct listed_node {
  std::string name;
  uint64_t id = 0;
  std::string peer;   ///< HOST:PORT
  std::string client; ///< HOST:PORT
};

/// Reads `[{"node_id": "a", "rpc_url": "http://HOST:PORT", "api_url": "http://HOST:PORT"}, …]`. The
/// error names the line and the cause.
caucus::result<std::vector<listed_node>> read_node_list(const caucus::saved_text& file);

} // namespace kv
