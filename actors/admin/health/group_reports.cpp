#include "actors/admin/health/group_reports.hpp"

#include "actors/reports/legacy_words.hpp"

#include <algorithm>
#include <tuple>

namespace caucus {

namespace {

/// Returns the leader's view of a member. Null if the page isn't a leader's or lacks the member.
const member_info* find_member(const group_page& page, node_id id) {
  const auto& all = page.members.members;
  const auto found = std::find_if(
    all.begin(), all.end(), [&](const member_info& member) { return member.node == id.value(); });
  return page.members.is_leader && found != all.end() ? &*found : nullptr;
}

voter_state stopped_for(replica_fault fault) {
  return {.problem = voter_problem::stopped, .fault = std::move(fault)};
}

/// Derives a voter's state from its own page, ignoring its connectivity.
voter_state state_from_page(const group_page& page) {
  if (page.is_stopped())
    return stopped_for(legacy_words::read_fault(page.members.fault.empty() ? page.status.fault
                                                                           : page.members.fault));
  return {.problem = !page.has_vote    ? voter_problem::lost_data
                     : !page.has_room  ? voter_problem::disk_full
                     : !page.has_state ? voter_problem::lost_state
                                       : voter_problem::none};
}

/// Derives a voter's state from the error with which the request for its page failed.
voter_state state_from_error(const error& failure, bool is_placed) {
  switch (failure.code) {
    case errc::no_such_group:
      return {.problem =
                is_placed ? voter_problem::replica_missing : voter_problem::group_not_open};
    case errc::timeout: return {.problem = voter_problem::unresponsive};
    case errc::unreachable: return {.problem = voter_problem::disconnected};
    case errc::history_differs:
    case errc::invariant_violated:
    case errc::io_failed:
    case errc::machine_failed:
    case errc::wal_corrupt:
    case errc::wal_io_failed: return stopped_for(replica_fault::of(failure));
    default: return {}; // For example an older release, which serves no pages.
  }
}

/// Combines a voter's own report, the leader's view and the local connection state.
struct voter_reader {
  const group_reports& reports;
  node_id leader;
  const group_page* leader_page = nullptr; ///< Null unless the leader has responded.

  [[nodiscard]] const member_info* heard_by_leader(node_id id) const {
    return leader_page == nullptr ? nullptr : find_member(*leader_page, id);
  }
  [[nodiscard]] voter_state state_of(node_id id) const {
    const auto page = reports.pages.find(id);
    if (page == reports.pages.end() || !page->second)
      return state_without_page(id);
    auto state = state_from_page(*page->second);
    if (state.problem != voter_problem::none || leader == node_id{} || id == leader)
      return state;
    const auto* leader_view = heard_by_leader(id);
    if (page->second->status.leader == 0)
      state.problem = voter_problem::cut_off;
    else if (leader_view != nullptr && !leader_view->is_active)
      state.problem = voter_problem::inactive_at_leader;
    return state;
  }
  [[nodiscard]] voter_state state_without_page(node_id id) const {
    const auto link = reports.links.find(id);
    const auto page = reports.pages.find(id);
    voter_state state{.problem = voter_problem::disconnected};
    if (id == reports.local_node || (link != reports.links.end() && link->second.is_connected))
      state = page == reports.pages.end()
                ? voter_state{}
                : state_from_error(page->second.reason(), reports.is_placed);
    else if (link != reports.links.end())
      state = {.problem = link->second.refusal.empty() ? voter_problem::disconnected
                                                       : voter_problem::refused,
               .since_ms = link->second.since_ms,
               .reason = link->second.refusal};
    const bool lacks_group = state.problem == voter_problem::group_not_open
                             || state.problem == voter_problem::replica_missing;
    if (lacks_group && leader == node_id{} && reports.wiped.contains(id))
      return {.problem = voter_problem::lost_data, .is_empty = true};
    const auto* leader_view = heard_by_leader(id);
    const bool is_certain = lacks_group || state.problem == voter_problem::stopped;
    // If the leader hears from the voter, only the local node's connection to it is at fault.
    return leader_view != nullptr && leader_view->is_active && !is_certain ? voter_state{} : state;
  }
};

} // namespace

const group_page* group_reports::most_current() const {
  const group_page* best = nullptr;
  const auto rank = [](const group_page& candidate) {
    return std::make_tuple(candidate.members.is_leader ? candidate.status.term : 0,
                           candidate.members.configuration, candidate.status.term);
  };
  for (const auto& [id, page] : pages)
    if (page && !page->configuration().voters.empty()
        && (best == nullptr || rank(*page) > rank(*best)))
      best = &*page;
  return best;
}

group_facts group_reports::facts() const {
  group_facts found;
  found.local_node = local_node;
  found.now_ms = now_ms;
  found.origin = is_placed ? group_origin::placed : group_origin::program;
  const auto* known = most_current();
  if (known == nullptr)
    return found;
  found.members = known->configuration();
  uint64_t term = 0;
  for (const auto& [id, page] : pages) {
    if (!page)
      continue;
    if (page->status.leader != 0 && page->reaches_leader && page->status.term >= term) {
      term = page->status.term;
      found.leader = node_id{page->status.leader};
    }
    if (page->status.leader == 0 && !page->is_stopped() && !page->is_busy
        && (found.leaderless_reason.empty() || id == local_node))
      found.leaderless_reason = page->status.fault;
  }
  const auto leader_entry = pages.find(found.leader);
  const auto* leader_page =
    leader_entry != pages.end() && leader_entry->second ? &*leader_entry->second : nullptr;
  found.is_leader_busy = leader_page != nullptr && leader_page->is_busy;
  const voter_reader voters{*this, found.leader, leader_page};
  for (const auto id : found.members.members())
    if (auto state = voters.state_of(id); state.problem != voter_problem::none)
      found.voters.emplace(id, std::move(state));
  return found;
}

} // namespace caucus
