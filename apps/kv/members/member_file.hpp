#pragma once

#include "apps/kv/cluster_records.hpp"
#include "base/endpoint.hpp"

#include <map>
#include <optional>

namespace kv {

inline constexpr std::string_view member_file_name = "etcd-member.json";

/// What a node with etcd's flags has learned at its first start. It is kept in the data directory,
/// and written before the node's log, so that later starts need none of the `--initial-*` flags.
struct member_file {
  enum class stage : uint8_t {
    restored, ///< An offline restore has chosen the founders. The node hasn't started yet.
    starting, ///< The log may not know the members yet, so `first_members` is still needed.
    settled,  ///< The node has been a member, and its log knows the others.
  };

  stage progress = stage::starting;
  std::string cluster{};
  uint64_t id = 0;
  bool has_joined = false; ///< The node learns the members from the log; see `node_options::join`.
  caucus::endpoint address{}; ///< Where the others reach this node, as last known.
  /// `--initial-advertise-peer-urls` at the last start, to notice when the operator changes it.
  std::vector<std::string> advertised_urls{};
  std::map<uint64_t, caucus::endpoint> first_members{};
  /// Names and URLs of the founders, for as long as the store has no records of them.
  std::vector<member_record> founders{};

  friend bool operator==(const member_file&, const member_file&) = default;
};

/// Returns nothing if the directory has no such file.
caucus::result<std::optional<member_file>> read_member_file(const std::string& directory);
/// Replaces the file atomically and durably. The process must hold the directory's lock.
caucus::result<void> write_member_file(const std::string& directory, const member_file& content);

} // namespace kv
