#pragma once

#include "actors/cluster/common/cluster_actor.hpp"

namespace caucus::cluster {

/// Carries out the operator's ways out of a lost majority: going on from a survivor, and beginning
/// a group with a backup.
class recovery_coordinator final : public cluster_actor<recovery_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "recovery_coordinator"; }
  void on_exit() override { upload_file_.reset(); }

private:
  void recover_group(const recovery_request& x, const callback<recovery_plan>& on_done);
  void recover_catalog(bool is_confirmed, const callback<recovery_plan>& on_done);
  /// Asks the connected ones of `nodes` for their logs. Fails if one of them doesn't answer.
  void compare_logs(const call& request, const node_set& nodes,
                    const callback<recovery_plan>& on_done);
  result<uint64_t> take(const backup_part& x);
  void import(import_request x, const callback<uint64_t>& on_done);

  /// A node takes one upload at a time.
  uint64_t upload_ = 0;
  uint64_t upload_bytes_ = 0;
  std::unique_ptr<persistence::file> upload_file_;
};

} // namespace caucus::cluster
