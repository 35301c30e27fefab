#pragma once

#include "actors/cluster/common/rpc_messages.hpp"
#include "actors/context/node_context.hpp"

namespace caucus {

// How a process asks the nodes of `--join-at`. Each call blocks for at most a second.

result<cluster::entry_answer> ask_to_enter(const node_context& node, const endpoint& where,
                                           const cluster::entry_request& request);
/// For a node that has its id already.
result<cluster::join_answer> ask_to_join(const node_context& node, const endpoint& where,
                                         const cluster::join_request& request);

/// Adds to `all` why the node at `where` hasn't helped.
void add_join_failure(error& all, const endpoint& where, error why);

} // namespace caucus
