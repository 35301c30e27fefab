#pragma once

#include "tests/cluster_sim/machines.hpp"

namespace caucus::cluster_sim {

/// Sends commands through any node, by whatever that node believes of the group.
class clients {
public:
  struct backup {
    std::string file;
    std::string words; ///< The file has at least these.
  };

  clients(machines& cluster, history_checker& checker) : cluster_{cluster}, checker_{checker} {}

  /// Doesn't wait. Nothing happens if the node hasn't heard of the group.
  void write(uint64_t key, const std::string& group,
             const cluster::callback<std::string>& on_answer);
  result<std::string> write_and_wait(uint64_t key, const std::string& group);
  /// From the node's own replica; nothing if it has none.
  std::optional<backup> make_backup(uint64_t key, const std::string& group);

private:
  template <class Request>
  outcome ask(const group_actor& replica, Request what);

  machines& cluster_;
  history_checker& checker_;
};

} // namespace caucus::cluster_sim
