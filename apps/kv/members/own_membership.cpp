#include "apps/kv/members/own_membership.hpp"

#include "apps/kv/fail.hpp"
#include "apps/kv/members/await_answer.hpp"
#include "apps/kv/members/catalog_role.hpp"
#include "persistence/disk/journal.hpp"

#include <algorithm>
#include <csignal>
#include <iostream>
#include <unistd.h>

namespace kv {

namespace {

constexpr std::chrono::milliseconds own_membership_period{250};
/// A removed node runs on for so long, so that it can answer the call that has removed it.
constexpr std::chrono::seconds removed_member_grace{4};
constexpr std::chrono::seconds catalog_handover_max{30};

} // namespace

own_membership::own_membership(dependencies deps)
  : deps_{std::move(deps)},
    was_member_{deps_.file && deps_.file->progress == member_file::stage::settled},
    task_{own_membership_period, [this] { follow(); }} {}

void own_membership::follow() {
  if (has_ended_node_)
    return;
  if (deps_.tracker->is_member()) {
    follow_as_member();
  } else if (was_member_ && follow_as_outsider()) {
    has_ended_node_ = true;
    ::kill(::getpid(), SIGTERM); // The main thread waits for it, and stops the node.
  }
}

void own_membership::follow_as_member() {
  outside_since_.reset();
  has_reported_removal_ = false;
  const auto members = deps_.tracker->members();
  const auto own =
    std::ranges::find(members, deps_.tracker->origin().member, &cluster_view::member::id);
  if (own == members.end() || !deps_.gate->is_open() || deps_.tracker->leader() == 0)
    return;
  was_member_ = true;
  if (!deps_.file)
    return;
  auto current = *deps_.file;
  current.progress = member_file::stage::settled;
  current.first_members.clear();
  if (const auto address = caucus::parse_endpoint(own->peer))
    current.address = *address;
  if (current == *deps_.file)
    return;
  if (const auto written = write_member_file(deps_.data_directory, current))
    deps_.file = std::move(current);
  else if (!std::exchange(has_reported_write_failure_, true))
    warn(written.reason().what);
}

bool own_membership::follow_as_outsider() {
  if (!outside_since_) {
    // The tracker also follows a removal that isn't committed, and may still be undone.
    const auto status = await_answer<caucus::group_status>(deps_.group, std::chrono::seconds{1},
                                                           caucus::status_request{});
    if (!status || status->role != "outsider")
      return false;
    outside_since_ = clock::now();
  }
  if (!std::exchange(has_reported_removal_, true))
    warn("this member has been removed from its cluster, and no longer serves "
         "clients. To bring it back, empty its data directory and add it again");
  const auto outside_for = clock::now() - *outside_since_;
  return deps_.file && outside_for >= removed_member_grace
         && (outside_for >= catalog_handover_max
             || !is_needed_by_catalog(deps_.node, deps_.node.id().value()));
}

} // namespace kv
