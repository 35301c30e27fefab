#pragma once

#include "actors/context/node_context.hpp"
#include "actors/group/group_outbox.hpp"
#include "actors/routing/routing_context.hpp"
#include "actors/workers/on_worker.hpp"

namespace caucus {

/// Receives the lists that the network, the log and the timer have for the groups of one worker,
/// and delivers each item to its replica. A replica that is idle handles the item at once, on this
/// thread. The others find it in their mailboxes (docs/adr/0037).
class group_dispatcher final : public on_worker<dispatcher_actor::base>,
                               public direct_receiver<dispatch_received>,
                               public direct_receiver<dispatch_persisted> {
public:
  /// `worker`: the dispatcher's place in `routing_context::dispatchers`.
  group_dispatcher(caf::actor_config& cfg, spelling::run_queue* home, size_t worker,
                   std::shared_ptr<group_outbox> outbox, node_context_ptr node,
                   routing_context_ptr routing);

  dispatcher_actor::behavior_type make_behavior() override;
  [[nodiscard]] const char* name() const override { return "dispatcher"; }
  void on_exit() override;
  [[nodiscard]] bool try_claim_for(const dispatch_received& frame) override;
  [[nodiscard]] bool try_claim_for(const dispatch_persisted& synced) override;
  void handle_claimed(dispatch_received& frame) noexcept override;
  void handle_claimed(dispatch_persisted& synced) noexcept override;
  /// A list is many messages' worth of work, so a turn has few of them.
  resume_result resume(spelling::run_queue* host, size_t messages) override;

private:
  void deliver(dispatch_received& frame);
  void enqueue_run(const replica_actor& replica, const dispatch_received& frame,
                   std::span<transport::routed_message> run);
  template <class Message>
  void deliver(std::vector<for_replica<Message>>& all);
  template <class Message>
  void tell_all(const Message& what);
  /// Runs `deliver_list`, and sees to it that the replicas' output is sent.
  template <class F>
  void take_turn(F&& deliver_list);

  size_t worker_;
  std::shared_ptr<group_outbox> outbox_;
  node_context_ptr node_;
  routing_context_ptr routing_;
  std::vector<replica_actor> receivers_; ///< Of the frame that is being delivered.
};

} // namespace caucus
