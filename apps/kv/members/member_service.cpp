#include "apps/kv/members/member_service.hpp"

#include "apps/kv/members/await_answer.hpp"

#include <caf/event_based_actor.hpp>

namespace kv {

namespace {

void ask_replica_for_members(caf::event_based_actor* self, const caucus::group_actor& group,
                             const std::function<void(const caucus::group_members&)>& on_members,
                             const member_service::callback& on_failure) {
  self->request(group, caf::infinite, caucus::members_request{})
    .then([on_members](const caucus::group_members& members) { on_members(members); },
          [on_failure](const caf::error&) { on_failure({.error = not_serving}); });
}

} // namespace

void member_service::list(store_about about, callback on_answer) const {
  std::function<void(const caucus::group_members&)> on_members =
    [tracker = tracker_, defaults = deps_.defaults, about = std::move(about),
     on_answer](const caucus::group_members& group) {
      tracker->update_if_newer(group);
      on_answer({.members = list_members(group, about, defaults)});
    };
  deps_.group->home_system().spawn(ask_replica_for_members, deps_.group, std::move(on_members),
                                   std::move(on_answer));
}

void member_service::change(change_type run, std::function<bool()> is_abandoned,
                            const callback& on_answer) {
  const auto task = [this, run = std::move(run), is_abandoned = std::move(is_abandoned),
                     on_answer] {
    if (is_abandoned())
      return on_answer({.error = timed_out});
    member_changer changer{deps_};
    const auto answer = run(changer);
    // The caller's next request must not find the members from before its change.
    if (const auto group = await_answer<caucus::group_members>(deps_.group, std::chrono::seconds{1},
                                                               caucus::members_request{}))
      tracker_->update_if_newer(*group);
    on_answer(answer);
  };
  if (!worker_.submit(task))
    on_answer({.error = too_many_requests});
}

} // namespace kv
