#include "actors/admin/health/group_reports.hpp"

#include <algorithm>
#include <tuple>

namespace caucus {

namespace {

/// What a leader says of a member; null: it is no leader, or doesn't know it.
const member_info* find_member(const group_page& x, node_id id) {
  const auto& all = x.members.members;
  const auto found = std::find_if(all.begin(), all.end(),
                                  [&](const member_info& one) { return one.node == id.value(); });
  return x.members.is_leader && found != all.end() ? &*found : nullptr;
}

voter_state stopped_for(std::string reason) {
  return {.trouble = voter_trouble::stopped, .reason = std::move(reason)};
}

/// By what the node itself says, apart from whom it hears.
voter_state state_told(const group_page& x) {
  if (x.is_stopped())
    return stopped_for(x.members.fault.empty() ? x.status.fault : x.members.fault);
  return {.trouble = !x.has_vote   ? voter_trouble::voteless
                     : !x.has_room ? voter_trouble::full
                                   : voter_trouble::none};
}

/// Why there is no page of a node that is connected, or was when the asked one failed.
voter_state state_refused(const error& why, bool is_placed) {
  switch (why.code) {
    case errc::no_such_group:
      return {.trouble = is_placed ? voter_trouble::unplaced : voter_trouble::absent};
    case errc::timeout: return {.trouble = voter_trouble::mute};
    case errc::unreachable: return {.trouble = voter_trouble::silent};
    case errc::invariant_violated:
    case errc::io_failed:
    case errc::machine_failed:
    case errc::wal_corrupt:
    case errc::wal_io_failed: return stopped_for(to_string(why));
    default: return {}; // Such as an older release, which has no pages.
  }
}

/// Puts together what is known of each voter.
struct voter_reader {
  const group_reports& from;
  node_id leader;
  const group_page* leading = nullptr; ///< The leader's page, if it has told.

  [[nodiscard]] const member_info* heard_by_leader(node_id id) const {
    return leading == nullptr ? nullptr : find_member(*leading, id);
  }
  [[nodiscard]] voter_state state_of(node_id id) const {
    const auto page = from.told.find(id);
    if (page == from.told.end() || !page->second)
      return state_without_page(id);
    auto state = state_told(*page->second);
    if (state.trouble != voter_trouble::none || leader == node_id{} || id == leader)
      return state;
    const auto* heard = heard_by_leader(id);
    if (page->second->status.leader == 0)
      state.trouble = voter_trouble::cut_off;
    else if (heard != nullptr && !heard->is_active)
      state.trouble = voter_trouble::unheard;
    return state;
  }
  [[nodiscard]] voter_state state_without_page(node_id id) const {
    const auto link = from.links.find(id);
    const auto page = from.told.find(id);
    voter_state state{.trouble = voter_trouble::silent};
    if (id == from.asked || (link != from.links.end() && link->second.is_connected))
      state = page == from.told.end() ? voter_state{}
                                      : state_refused(page->second.reason(), from.is_placed);
    else if (link != from.links.end())
      state = {.trouble =
                 link->second.refusal.empty() ? voter_trouble::silent : voter_trouble::refused,
               .since_ms = link->second.since_ms,
               .reason = link->second.refusal};
    const auto* heard = heard_by_leader(id);
    const bool is_sure = state.trouble == voter_trouble::absent
                         || state.trouble == voter_trouble::unplaced
                         || state.trouble == voter_trouble::stopped;
    // Else only the asked node doesn't reach it.
    return heard != nullptr && heard->is_active && !is_sure ? voter_state{} : state;
  }
};

} // namespace

const group_page* group_reports::best() const {
  const group_page* best = nullptr;
  const auto rank = [](const group_page& x) {
    return std::make_tuple(x.members.is_leader ? x.status.term : 0, x.members.configuration,
                           x.status.term);
  };
  for (const auto& [id, page] : told)
    if (page && !page->configuration().voters.empty()
        && (best == nullptr || rank(*page) > rank(*best)))
      best = &*page;
  return best;
}

group_facts group_reports::facts() const {
  group_facts x;
  x.asked = asked;
  x.now_ms = now_ms;
  const auto* known = best();
  if (known == nullptr)
    return x;
  x.members = known->configuration();
  uint64_t term = 0;
  for (const auto& [id, page] : told) {
    if (!page)
      continue;
    if (page->status.leader != 0 && page->reaches_leader && page->status.term >= term) {
      term = page->status.term;
      x.leader = node_id{page->status.leader};
    }
    if (page->status.leader == 0 && !page->is_stopped() && !page->is_busy
        && (x.wait.empty() || id == asked))
      x.wait = page->status.fault;
  }
  const auto leads = told.find(x.leader);
  const auto* leading = leads != told.end() && leads->second ? &*leads->second : nullptr;
  x.is_leader_busy = leading != nullptr && leading->is_busy;
  const voter_reader voters{*this, x.leader, leading};
  for (const auto id : x.members.members())
    if (auto state = voters.state_of(id); state.trouble != voter_trouble::none)
      x.voters.emplace(id, std::move(state));
  return x;
}

} // namespace caucus
