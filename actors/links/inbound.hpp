#pragma once

#include "actors/peers/disowning.hpp"
#include "actors/peers/peer_context.hpp"
#include "actors/routing/routing_context.hpp"
#include "actors/storage/storage_context.hpp"

#include <map>
#include <mutex>
#include <unordered_map>

namespace caucus {

/// Where the transport's thread meets the actors: decides about hellos, and passes each frame's
/// messages to the dispatchers of their groups, within a byte budget.
class inbound final : public transport::transport_listener {
public:
  inbound(const node_context& node, peer_context& peers, const routing_context& routing,
          const storage_context& storage)
    : node_{node}, peers_{peers}, routing_{routing}, storage_{storage} {}

  /// Sets who takes the messages for `calls_group`, before the transport starts. Without a handler
  /// they are dropped.
  void set_call_handler(std::function<void(group_received)> handler) {
    on_call_ = std::move(handler);
  }

  /// Before the transport knows the peer. Node 0's is for all who have none. Thread-safe.
  void add_link(node_id peer, peer_link_actor link) {
    std::lock_guard guard{mutex_};
    links_.emplace(peer, std::move(link));
  }
  /// Once it is let in no more; what is still told of it, node 0's link hears.
  void remove_link(node_id peer) {
    std::lock_guard guard{mutex_};
    links_.erase(peer);
  }
  /// After the transport has stopped.
  void release() {
    std::lock_guard guard{mutex_};
    links_.clear();
  }

  transport::introduction introduce(node_id to) override;
  void on_reached(node_id peer) override;
  void on_introduction(const transport::node_identity& peer) override;
  result<void> on_hello(const transport::node_identity& peer) override;
  void on_peer_up(const transport::node_identity& peer) override;
  void on_peer_down(node_id peer, const error& reason) override;
  void on_peer_gone(node_id peer) override;
  void on_frame_error(node_id peer) override;
  void on_messages(node_id from, std::vector<transport::routed_message> messages) override;
  void on_bulk(node_id from, transport::bulk_message message) override;
  void on_bulk_ready(node_id peer) override;
  void on_bulk_down(node_id peer, const error& reason) override;

  /// Former peers have had the time to dial this node. Any thread.
  void end_listening();
  /// Whether a node of this cluster has said hello, or answered one. Any thread.
  [[nodiscard]] bool has_heard_peer() const noexcept { return has_heard_peer_; }

  /// Groups whose deliveries are counted: not many more than are open. I/O thread.
  [[nodiscard]] size_t counted_groups() const noexcept { return waiting_.size(); }

private:
  using message_list = std::vector<transport::routed_message>;
  using waiting_ptr = std::shared_ptr<std::atomic<uint32_t>>;
  static constexpr size_t waiting_max_min = 64;

  [[nodiscard]] int64_t now_ns() const;
  [[nodiscard]] own_directory own() const { return {*peers_.past, storage_.wal, node_.supervisor}; }
  [[nodiscard]] peer_link_actor link_of(node_id peer) const;
  /// The peer may know another directory of this node than we do.
  void hear_of_past(const transport::node_identity& from);
  void agree(const transport::node_identity& with);
  void become_first();
  void replace_directory(directory_id before);
  [[nodiscard]] bool has_other_catalog(const transport::node_identity& peer) const;
  /// Whether the peer proves that this node has founded a second cluster.
  [[nodiscard]] bool shows_older_cluster(const transport::node_identity& peer) const;
  /// This node is of that peer's cluster from now on.
  void adopt(const transport::node_identity& from);
  void dispatch(size_t worker, node_id from, message_list messages);
  /// For messages of one group: counts the deliveries that the group hasn't read.
  void deliver_counted(node_id from, message_list messages);
  /// Takes the messages' bytes from the budget, until the returned credit is destroyed. Nothing:
  /// there are none, or they are dropped. `waiting` may be null.
  std::optional<std::shared_ptr<void>> admit(const message_list& messages, waiting_ptr waiting);
  const waiting_ptr& waiting_of(group_id group);
  /// So much waits that the workers are late.
  [[nodiscard]] bool is_crowded() const noexcept;
  void drop(size_t messages) noexcept;

  const node_context& node_;
  peer_context& peers_;
  const routing_context& routing_;
  const storage_context& storage_;
  std::function<void(group_received)> on_call_;
  std::atomic<bool> has_heard_peer_{false};
  mutable std::mutex mutex_; ///< Peers come while the transport runs.
  std::map<node_id, peer_link_actor> links_;
  /// Deliveries that a group hasn't looked at, of groups that are or were open. Only those are
  /// counted that arrived while the workers were late. I/O thread.
  std::unordered_map<uint64_t, waiting_ptr> waiting_;
  size_t waiting_max_ = waiting_max_min; ///< Then those that are closed are forgotten.
};

} // namespace caucus
