#pragma once

#include "apps/kv/background_worker.hpp"
#include "apps/kv/members/cluster_tracker.hpp"
#include "apps/kv/members/member_changer.hpp"

namespace kv {

/// Lists and changes the members for the clients of a node. No function but `stop` blocks.
/// Thread-safe.
class member_service {
public:
  using callback = std::function<void(const member_answer&)>;
  using change_type = std::function<member_answer(member_changer&)>;

  member_service(member_changer::dependencies deps, std::shared_ptr<cluster_tracker> tracker)
    : deps_{std::move(deps)}, tracker_{std::move(tracker)} {}

  /// Lists the members that this node's replica has now, with the records in `about`.
  void list(store_about about, callback on_answer) const;
  /// Runs the change after those that came before. It is dropped if `is_abandoned` is true by then.
  void change(change_type run, std::function<bool()> is_abandoned, const callback& on_answer);
  /// Must be called while the node still exists.
  void stop() { worker_.stop(); }

private:
  const member_changer::dependencies deps_;
  const std::shared_ptr<cluster_tracker> tracker_;
  background_worker worker_{"kv.members", 16};
};

} // namespace kv
