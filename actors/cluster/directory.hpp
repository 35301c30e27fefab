#pragma once

#include "actors/cluster/commands.hpp"
#include "caucus/shared_map.hpp"

namespace caucus::cluster {

/// The cluster's nodes and groups, and the rules by which they change. Pure; the state of a
/// replicated actor (directory_actor.hpp).
class directory {
public:
  /// So many changes of groups can be asked for by their revision.
  static constexpr size_t recent_max = 16384;

  verdict operator()(const found_cluster& x);
  verdict operator()(const node_command& x);
  verdict operator()(const group_command& x);
  verdict operator()(const member_reports& x);
  verdict operator()(revision_query) const { return done(); }
  changes operator()(const changes_query& x) const;

  [[nodiscard]] const roster& all() const noexcept { return all_; }
  [[nodiscard]] const group_record* find(const std::string& name) const;

  template <class F>
  friend auto inspect(F& f, directory& x);

private:
  [[nodiscard]] verdict done(uint64_t number = 0) const {
    return {.number = number, .revision = revision_};
  }

  // directory_nodes.cpp
  verdict join(const node_command& x);
  verdict empty(uint64_t id, node_state how);
  void enroll(uint64_t id, const std::string& address);
  void retire(uint64_t id);

  // directory_groups.cpp
  verdict begin(const group_command& x);
  verdict move(const group_command& x, group_record group);
  void take(const member_report& x, const address_book& addresses);
  /// Every change of a group goes through here. Nothing: it is deleted.
  verdict put(const std::string& name, std::optional<group_record> group);
  void count(const group_record& group, int sign);

  uint64_t revision_ = 0;
  roster all_;
  shared_map<std::string, group_record> groups_;
  shared_map<uint64_t, std::string> recent_; ///< Which group a revision changed.
  uint64_t forgotten_ = 0;                   ///< Up to this revision.
};

} // namespace caucus::cluster
