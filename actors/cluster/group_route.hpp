#pragma once

#include "actors/cluster/switchboard.hpp"

namespace caucus::cluster {

/// The way from one handle to one generation of a group: asks one of its replicas, and the next
/// when that one is of no use. The client repeats what is lost. Lives on the switchboard's runner.
class group_route : public std::enable_shared_from_this<group_route> {
public:
  struct setup {
    const node_context& node;
    const directory_copy& copy;
    switchboard& calls;
    std::string name;
    uint64_t generation = 0;
    /// What the group has to understand. Empty for another program's client, which checks that and
    /// closes its sessions itself.
    std::span<const handler_row> messages{};
  };

  explicit group_route(setup how)
    : how_{std::move(how)}, patience_ns_{how_.node.election_timeout_ns()} {}

  void ask(call_request what, const callback<call_answer>& done);
  /// Nobody holds the handle any more.
  void close_sessions();

private:
  [[nodiscard]] uint64_t choose(const group_record& group) const;
  void on_answer(uint64_t from, result<call_answer> told, const callback<call_answer>& done);

  const setup how_;
  uint64_t node_ = 0; ///< That is asked; 0: to be chosen.
  size_t failures_ = 0;
  int64_t patience_ns_;            ///< Grows while replicas take longer.
  std::vector<uint64_t> sessions_; ///< The newest.
};

/// Why callers can't use this generation of a group.
result<void> check_usable(const std::string& name, const group_record* group, uint64_t generation);

} // namespace caucus::cluster
