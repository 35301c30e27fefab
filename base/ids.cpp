#include "base/ids.hpp"

#include "base/hex.hpp"

namespace caucus {

std::string to_string(cluster_id x) { return to_hex(x.value()); }

cluster_id hash_cluster_name(std::string_view name) {
  uint64_t hash = 0xcbf29ce484222325u; // FNV-1a
  for (char c : name)
    hash = (hash ^ static_cast<uint8_t>(c)) * 0x100000001b3u;
  return cluster_id{hash | 1}; // never 0, which means "none"
}

} // namespace caucus
