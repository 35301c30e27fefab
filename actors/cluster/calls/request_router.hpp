#pragma once

#include "actors/cluster/common/cluster_actor.hpp"

namespace caucus::cluster {

/// Brings a request to one of a group's replicas, and turns to the next replica when that one is of
/// no use. The caller repeats what is lost. Runs on a group worker.
class request_router final : public cluster_actor<router_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "request_router"; }
  void on_exit() override;

private:
  /// A command for a group that the catalog hasn't marked as founded yet.
  struct held_request {
    routed_request request;
    callback<call_answer> on_done;
    int64_t deadline_ns = 0;
  };

  void forward(routed_request x, callback<call_answer> on_done);
  void hold(routed_request x, callback<call_answer> on_done);
  void release(const catalog_changed& x);
  void on_answer(route& by, const catalog_copy::group_ptr& group, uint64_t from,
                 result<call_answer> answer, const callback<call_answer>& on_done);
  void note_timeout(route& by, uint64_t of);
  void open_shortcut(route& by, const catalog_copy::group_ptr& group);
  void note_shortcut_failure(route& by);
  /// Turns back to this node's replica, if that keeps up with the one that answers.
  void consider_return(route& by, uint64_t answered_index);
  void expire_shortcuts();
  void on_wake_up();
  void arm();

  std::multimap<std::string, held_request> held_;
  /// Failures are told a moment later, so that thousands of callers that wait for elections don't
  /// take the time that these need.
  std::vector<std::pair<callback<call_answer>, result<call_answer>>> failures_;
  std::vector<caf::strong_actor_ptr> used_shortcuts_;
  bool is_armed_ = false;
};

} // namespace caucus::cluster
