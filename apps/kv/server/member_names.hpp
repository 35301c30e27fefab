#pragma once

#include "actors/node/options/saved_text.hpp"

#include <caucus/error.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace kv {

/// A node may be called by a number or by a text, which stands for a number of its own, whatever
/// other nodes there are.
uint64_t node_number(std::string_view name);

/// `a=HOST:PORT,2=HOST:PORT` with numbers alone. What is no such item stays as it is.
std::string with_numbers(std::string_view members);

struct listed_node {
  std::string name;
  uint64_t id = 0;
  std::string peer;   ///< HOST:PORT
  std::string client; ///< The same.
};

/// Reads `[{"node_id": "a", "rpc_url": "http://HOST:PORT", "api_url": "http://HOST:PORT"}, …]`. The
/// error names the line and what is wrong there.
caucus::result<std::vector<listed_node>> read_node_list(const caucus::saved_text& file);

} // namespace kv
