#pragma once

// Which shard a named actor belongs to. The hash and the names of the groups are formats: they
// never change (docs/internals/typed-values.md).

#include "base/result.hpp"
#include "base/rng.hpp"

#include <charconv>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace caucus {

inline constexpr uint32_t shards_max = 1024;
/// In HTTP paths, the kind of the actors that a program opens itself with `spawn_replicated`.
inline constexpr std::string_view own_actors_kind = "_";

/// A shard has one of `count` equal ranges of the hash. So it could be split into shards `2 *
/// number` and `2 * number + 1` of `2 * count`.
struct shard_id {
  uint32_t number = 0;
  uint32_t count = 0;

  friend bool operator==(const shard_id&, const shard_id&) = default;
};

/// The upper half of FNV-1a, after the finalizer of SplitMix64.
inline uint32_t hash_actor_name(std::string_view name) {
  uint64_t hash = 0xcbf29ce484222325U;
  for (const char c : name)
    hash = (hash ^ static_cast<uint8_t>(c)) * 0x100000001b3U;
  return static_cast<uint32_t>(rng::mix(hash) >> 32);
}

inline shard_id shard_for(uint32_t name_hash, uint32_t count) {
  return {static_cast<uint32_t>(uint64_t{name_hash} * count >> 32), count};
}

/// The part of a group's name before the first `/`.
inline std::string kind_of(const std::string& group) { return group.substr(0, group.find('/')); }

inline constexpr std::string_view kind_rule = "a kind has 1 to 64 bytes without '/'";
inline bool is_valid_kind(std::string_view kind) {
  return !kind.empty() && kind.size() <= 64 && kind.find('/') == std::string_view::npos;
}

/// `account/@`: how the names of a kind's shards begin.
inline std::string shard_prefix(std::string_view kind) { return std::string{kind} + "/@"; }

/// `account/@3-of-32`.
inline std::string shard_name(std::string_view kind, shard_id shard) {
  return shard_prefix(kind) + std::to_string(shard.number) + "-of-" + std::to_string(shard.count);
}

/// Nothing unless `shard_name` gives this name.
inline std::optional<shard_id> parse_shard_name(std::string_view group) {
  const auto slash = group.find("/@");
  const auto dash = group.rfind('-');
  if (slash == std::string_view::npos || dash == std::string_view::npos || slash != group.find('/'))
    return std::nullopt;
  shard_id found;
  const auto* end = group.data() + group.size();
  std::from_chars(group.data() + slash + 2, end, found.number);
  std::from_chars(group.data() + dash + 1, end, found.count);
  const bool is_valid = found.number < found.count && found.count <= shards_max
                        && shard_name(group.substr(0, slash), found) == group;
  return is_valid ? std::optional{found} : std::nullopt;
}

/// Refuses a name that is empty, too long or not UTF-8. The error doesn't quote it.
result<void> check_actor_name(std::string_view name);

/// Adds `group` and, if it is a shard that `into` doesn't have yet, all other shards of its kind.
inline void add_with_sibling_shards(const std::string& group, std::set<std::string>& into) {
  const auto shard = into.insert(group).second ? parse_shard_name(group) : std::nullopt;
  for (uint32_t number = 0; shard && number < shard->count; ++number)
    into.insert(shard_name(kind_of(group), {number, shard->count}));
}

/// The shards that aren't `present`, although others of their kind are.
inline std::set<std::string> find_missing_shards(const std::set<std::string>& present) {
  std::set<std::string> missing;
  for (const auto& name : present)
    add_with_sibling_shards(name, missing);
  std::erase_if(missing, [&](const std::string& name) { return present.contains(name); });
  return missing;
}

} // namespace caucus
