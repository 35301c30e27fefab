#pragma once

#include "actors/cluster/calls.hpp"
#include "actors/cluster/directory_copy.hpp"
#include "actors/cluster/errand_runner.hpp"
#include "actors/cluster/replica_host.hpp"
#include "actors/messages/node_context.hpp"

namespace caucus::cluster {

/// Brings calls to the replicas of any node, over the links that Raft uses, and answers the calls
/// of other nodes. Lives on a runner on a group worker; all functions are for its errands.
class switchboard {
public:
  switchboard(node_context& node, replica_host& host, runner_ptr runner)
    : node_{node},
      host_{host},
      runner_{std::move(runner)},
      last_number_{rng::mix(node.environment->seed
                            ^ static_cast<uint64_t>(node.environment->wall_clock_ns()))} {}

  /// `done` hears the answer, or an error whose code says whether the call may have been executed.
  void place(uint64_t to, call x, int64_t patience_ns, callback<call_answer> done);
  /// Runs it within a few hundredths of a second.
  void soon(std::function<void()> run);
  void receive(const group_received& x);
  /// Drops all who wait.
  void close();

  std::function<void(uint64_t from, survey, callback<call_answer>)> on_survey;

private:
  struct waiting_call {
    uint64_t to = 0;
    int64_t deadline_ns = 0;
    callback<call_answer> done;
  };
  /// In front of each part of a call or an answer.
  struct part_head {
    uint64_t number = 0;
    bool is_answer = false;
    uint64_t offset = 0;
    uint64_t bytes = 0; ///< Of all parts.
  };
  struct incoming {
    part_head head;
    std::string bytes;
  };

  void send(uint64_t to, part_head head, std::string_view bytes);
  void take_part(uint64_t from, std::string_view part);
  void serve(uint64_t from, call x, const callback<call_answer>& done);
  void finish(uint64_t number, result<call_answer> told);
  void arm();
  void look();

  node_context& node_;
  replica_host& host_;
  runner_ptr runner_;
  uint64_t last_number_; ///< Begins anywhere: answers to an earlier start may still come.
  std::map<uint64_t, waiting_call> waiting_;
  std::map<uint64_t, incoming> incoming_; ///< By peer, which sends one thing after the other.
  std::vector<std::function<void()>> due_;
  bool is_armed_ = false;
};

/// This node, or a connected one.
inline bool is_alive(const node_context& node, uint64_t id) {
  return node_id{id} == node.options.id || node.peers->is_connected(node_id{id});
}

} // namespace caucus::cluster
