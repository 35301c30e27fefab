#pragma once

#include "actors/node/startup/stored_state.hpp"
#include "actors/peers/peer_context.hpp"

namespace caucus {

/// What the log knew, at the start, of the groups that the program opens itself, and how a new one
/// begins.
class own_group_records {
public:
  own_group_records(const peer_context& peers, stored_state& stored)
    : node_{*peers.node}, peers_{peers}, stored_{stored} {}

  [[nodiscard]] bool contains(const std::string& name) const {
    return stored_.own_groups.contains(name);
  }
  /// Null if the group never was.
  persistence::recovered_group* recall(const std::string& name);
  /// Whether an operator wants the group to begin anew here; then nothing is known of it any more.
  bool begins_anew(const std::string& name, const error& why);
  [[nodiscard]] persistence::group_descriptor describe_new(const std::string& name) const;
  /// Whether the catalog, not the list of founders, says who begins a new group.
  [[nodiscard]] bool leaves_founding_to_catalog() const;

private:
  void warn_of_founders(const std::string& name, const std::set<node_id>& founders) const;

  const node_context& node_;
  const peer_context& peers_;
  stored_state& stored_;
};

} // namespace caucus
