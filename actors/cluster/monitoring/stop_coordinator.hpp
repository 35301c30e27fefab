#pragma once

#include "actors/cluster/common/cluster_actor.hpp"

namespace caucus::cluster {

/// Answers whether this node or a zone may stop, reserves a yes in the catalog, and ends the
/// reservations that are over (ADR 0051).
class stop_coordinator final : public cluster_actor<stop_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "stop_coordinator"; }

private:
  struct pending_question {
    stop_question question;
    callback<stop_advice> on_done;
    int attempts_left = 3; ///< Other nodes may reserve a stop meanwhile.
  };

  void assess(pending_question x);
  void reserve(pending_question x, stop_advice advice, uint64_t last_seen);
  void cancel(uint64_t node, const callback<uint64_t>& on_done);
  void release_ended();
  [[nodiscard]] bool has_ended(uint64_t node, const stop_reservation& x);

  /// By number, when this node first saw a reservation. That is never before it was made.
  std::map<uint64_t, int64_t> first_seen_ns_;
  bool is_releasing_ = false;
};

} // namespace caucus::cluster
