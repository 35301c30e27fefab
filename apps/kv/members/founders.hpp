#pragma once

// What etcd's `--initial-*` flags mean for a new cluster.

#include "apps/kv/cluster_records.hpp"
#include "apps/kv/etcd_membership.hpp"
#include "base/result.hpp"

namespace kv {

/// Makes a member's id of random or hashed bits. Ids have 48 bits, so that programs that read JSON
/// numbers as doubles, such as the console, keep them exact.
constexpr uint64_t member_id_from(uint64_t bits) { return (bits >> 16) | (uint64_t{1} << 47); }

inline constexpr std::string_view cluster_name_prefix = "etcd-";

/// The name under which the nodes of a cluster with this token recognize each other.
std::string cluster_name_for(const std::string& token);

/// The members in `--initial-cluster`, with the ids that they have as founders. Fails if two of
/// them share a URL, or if the list lacks this member with its advertised URLs.
caucus::result<std::vector<member_record>> founders_in(const etcd_membership& flags);

} // namespace kv
