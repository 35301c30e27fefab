#include "apps/kv/members/cluster_tracker.hpp"
#include "apps/kv/members/await_answer.hpp"

#include <caf/send.hpp>

namespace kv {

answer_origin cluster_tracker::origin() const {
  const std::lock_guard guard{mutex_};
  return {cluster_, node_, status_.term};
}

uint64_t cluster_tracker::leader() const {
  const std::lock_guard guard{mutex_};
  return status_.leader;
}

bool cluster_tracker::is_leaderless() const {
  const std::lock_guard guard{mutex_};
  return !is_stopping_ && status_.leader == 0 && clock::now() - leader_seen_at_ > election_grace_;
}

uint64_t cluster_tracker::commit() const {
  const std::lock_guard guard{mutex_};
  return status_.commit;
}

std::vector<cluster_view::member> cluster_tracker::members() const {
  const std::lock_guard guard{mutex_};
  return members_;
}

bool cluster_tracker::is_member() const {
  const std::lock_guard guard{mutex_};
  return is_member_ && status_.fault.empty();
}

void cluster_tracker::update(const caucus::group_changed& status) {
  const std::lock_guard guard{mutex_};
  if (status_.leader != 0)
    leader_seen_at_ = clock::now();
  status_ = status;
}

void cluster_tracker::update(const caucus::group_members& membership) {
  const std::lock_guard guard{mutex_};
  if (members_version{membership.term, membership.configuration} >= members_version_
      || !membership.fault.empty())
    take_members(membership);
}

void cluster_tracker::update_if_newer(const caucus::group_members& membership) {
  const std::lock_guard guard{mutex_};
  if (members_version{membership.term, membership.configuration} > members_version_)
    take_members(membership);
}

void cluster_tracker::take_members(const caucus::group_members& membership) {
  members_version_ = {membership.term, membership.configuration};
  is_member_ = membership.is_member || membership.is_leader;
  members_.clear();
  for (const auto& entry : membership.members)
    members_.push_back({entry.node, entry.address, entry.role == "learner"});
}

caucus::group_listener follow_group(caf::actor_system& system, const caucus::group_actor& group,
                                    std::shared_ptr<cluster_tracker> tracker) {
  // The peer port's guard needs the members from the start.
  if (const auto members = await_answer<caucus::group_members>(group, std::chrono::seconds{10},
                                                               caucus::members_request{}))
    tracker->update(*members);
  const auto follow =
    [](caucus::group_listener::pointer self, const caucus::group_actor& followed_group,
       const std::shared_ptr<cluster_tracker>& target) -> caucus::group_listener::behavior_type {
    return {[self, followed_group, target](const caucus::group_changed& status) {
      target->update(status);
      self->request(followed_group, caf::infinite, caucus::members_request{})
        .then([target](const caucus::group_members& membership) { target->update(membership); },
              [](const caf::error&) {}); // The next change of the group triggers another request.
    }};
  };
  caucus::group_listener listener = system.spawn(follow, group, std::move(tracker));
  caf::anon_send(group, listener);
  return listener;
}

} // namespace kv
