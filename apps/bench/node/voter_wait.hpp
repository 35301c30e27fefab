#pragma once

#include "caucus/node.hpp"

#include <caf/scoped_actor.hpp>

#include <algorithm>
#include <thread>

namespace caucus::bench {

/// Blocks until this replica has applied an entry, and all members of its group are voters.
inline void wait_until_all_vote(caf::actor_system& system, const group_actor& group) {
  const caf::scoped_actor self{system};
  const auto try_again = [](const caf::error&) {};
  const auto is_voter = [](const member_info& x) { return x.role == "voter"; };
  for (;;) {
    bool has_applied = false;
    bool all_vote = false;
    self->request(group, caf::infinite, status_request{})
      .receive([&](const group_status& x) { has_applied = x.applied != 0; }, try_again);
    self->request(group, caf::infinite, members_request{})
      .receive([&](const group_members& x) { all_vote = std::ranges::all_of(x.members, is_voter); },
               try_again);
    if (has_applied && all_vote)
      return;
    std::this_thread::sleep_for(std::chrono::milliseconds{10});
  }
}

} // namespace caucus::bench
