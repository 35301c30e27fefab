#pragma once

#include "actors/node/node_ports.hpp"

namespace caucus {

/// A start with `--join-at`: it learns the node's id and peers, binds its ports and opens its
/// storage.
class cluster_joiner {
public:
  cluster_joiner(node_context& node, const peer_context& peers, node_ports& ports,
                 stored_state& stored)
    : node_{node}, peers_{peers}, ports_{ports}, stored_{stored} {}

  result<void> join();

private:
  result<void> join_again(node_id self);
  result<void> listen_as_joined(const endpoint& before);
  result<void> take_answer(const cluster::join_answer& told);

  node_context& node_;
  const peer_context& peers_;
  node_ports& ports_;
  stored_state& stored_;
};

} // namespace caucus
