#pragma once

#include "actors/cluster/calls/rpc_parts.hpp"
#include "actors/cluster/common/cluster_actor.hpp"

namespace caucus::cluster {

/// Brings calls to the replicas of any node, over the links that Raft uses, and answers the calls
/// of other nodes. Runs on a group worker.
class rpc_endpoint final : public cluster_actor<rpc_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "rpc_endpoint"; }
  void on_exit() override { pending_.clear(); }

private:
  struct pending_call {
    uint64_t to = 0;
    int64_t deadline_ns = 0;
    callback<call_answer> on_done;
  };

  void begin_call(rpc_request& x, callback<call_answer> on_done);
  void finish_call(uint64_t number, result<call_answer> answer);
  void expire_calls();
  void arm();
  void transmit(uint64_t to, const rpc_payload& x);
  void receive(uint64_t from, const rpc_payload& x);
  void serve(uint64_t from, call x, const callback<call_answer>& on_done);
  void inspect_members(const call& x, const caf::strong_actor_ptr& replica,
                       const callback<call_answer>& on_done);
  template <class Answer>
  void ask_replica(const caf::strong_actor_ptr& replica, caf::message what,
                   const callback<call_answer>& on_done);

  uint64_t last_number_ = 0;
  std::map<uint64_t, pending_call> pending_;
  part_collector parts_;
  bool is_armed_ = false;
};

} // namespace caucus::cluster
