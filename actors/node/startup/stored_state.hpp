#pragma once

#include "actors/cluster/common/rpc_messages.hpp"
#include "actors/context/node_context.hpp"
#include "actors/node/startup/new_cluster.hpp"
#include "actors/node/startup/own_records.hpp"
#include "actors/node/startup/peer_places.hpp"
#include "actors/reports/member_news.hpp"
#include "persistence/database/saved_states.hpp"
#include "persistence/log/skipped_commands.hpp"

#include <unordered_map>

namespace caucus {

/// What a node's start finds in its data directory.
class stored_state {
public:
  /// `news` is told the stored members of the program's own groups.
  stored_state(node_context& node, member_news& news) : node_{node}, news_{news} {}

  /// Opens the directory and the log. `from`: what the cluster begins with, if anything.
  result<void> open(backups& from);
  /// The node is a member that has lost its data, so it founds nothing. Call this before `open`.
  void rejoin() { is_rejoining_ = node_.options.join = true; }
  [[nodiscard]] peer_places first_peers() const;

  cluster::founding_plan
    plan; ///< Of `caucus init`, if this start is its result. Set before `open`.
  std::shared_ptr<persistence::directory> directory; ///< Held by whoever opens a group, too.
  std::shared_ptr<persistence::saved_states> states;
  std::shared_ptr<persistence::wal> log; ///< While the writer runs, nobody else may use it.
  std::shared_ptr<persistence::log_reader> reader;
  persistence::wal_recovery recovery;                 ///< Its groups are the program's own.
  std::unordered_map<std::string, size_t> own_groups; ///< Their positions there, by name.
  std::vector<persistence::recovered_group> managed;  ///< The others, until the cluster takes them.
  size_t group_count = 0;                             ///< Of both sorts.
  own_records own;
  persistence::skipped_commands skipped;
  bool has_founded = false; ///< A group in the log began here.

private:
  result<void> open_log(const persistence::wal_options& how, bool has_just_begun);
  result<void> open_database();
  /// Removes the files and tables that no group needs.
  result<void> tidy();
  void stage_founding(bool begins_empty, bool has_just_begun);
  void stage_initialized_cluster();
  result<void> rejoin_older_cluster(const persistence::wal_options& how);
  void continue_old_copy();
  /// Sets the catalog and the placed groups apart from those that the program opens.
  void sort_recovered();

  node_context& node_;
  member_news& news_;
  std::map<group_id, index_t> saved_ends_;
  bool is_rejoining_ = false; ///< The directory is empty, but the node's cluster exists.
};

} // namespace caucus
