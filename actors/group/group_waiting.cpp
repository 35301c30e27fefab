// Another part of group_replica: what people are told while nobody can lead.

#include "actors/group/group_replica.hpp"
#include "membership/quorum.hpp"

#include <set>
#include <vector>

namespace caucus {

namespace {

/// node 1; nodes 1 and 2; nodes 1, 2 and 3
std::string name_all(const std::vector<node_id>& nodes) {
  std::string text = nodes.size() == 1 ? "node " : "nodes ";
  for (size_t i = 0; i < nodes.size(); ++i)
    text += (i == 0                  ? ""
             : i + 1 == nodes.size() ? " and "
                                     : ", ")
            + std::to_string(nodes[i].value());
  return text;
}

/// Of changes that the core refuses: it says what is so.
std::string_view what_to_do(errc refusal) {
  switch (refusal) {
    case errc::change_too_early: return "try again";
    case errc::change_in_flight: return "try again once that change is done";
    case errc::configuration_mismatch:
      return "look at the members as they are, and expect this number if the change still fits";
    default: return "";
  }
}

} // namespace

/// Empty while there is a leader, or could be one any moment.
std::string group_replica::describe_wait() const {
  if (soft_.leader != node_id{})
    return {};
  std::set<node_id> here;
  std::vector<node_id> away;
  std::vector<node_id> refusing;
  std::vector<node_id> blank;
  std::vector<node_id> silent;
  const auto reached = peers_->past->reached();
  for (const auto id : members_->members()) {
    const bool is_self = id == node_->options.id;
    if (!members_->is_voter(id))
      continue;
    if (is_self ? how_.core.is_newcomer() : peers_->registry->is_blank(id))
      blank.push_back(id);
    else if (!is_self && search_.is_silent(id, waited_ns_) && peers_->registry->is_connected(id))
      silent.push_back(id);
    else if (is_self || peers_->registry->is_connected(id))
      here.insert(id);
    else
      (reached.contains(id) ? refusing : away).push_back(id);
  }
  const auto votes = [&](node_id id) {
    return here.contains(id) ? membership::vote::granted : membership::vote::refused;
  };
  if (members_->voters.empty()
      || membership::tally_votes(*members_, votes) == membership::vote_result::won)
    return {};
  std::string text = "no majority of the voters is here";
  if (!away.empty())
    text += "; waits for " + name_all(away);
  if (!refusing.empty())
    text += "; this node and " + name_all(refusing) + " don't talk: see its log";
  if (!blank.empty())
    text += "; " + name_all(blank) + " began with an empty directory and "
            + (blank.size() == 1 ? "doesn't" : "don't") + " vote until there is a leader";
  if (!silent.empty())
    text += "; " + name_all(silent) + (silent.size() == 1 ? " is" : " are") + " connected but "
            + (silent.size() == 1 ? "doesn't" : "don't") + " answer for the group '"
            + how_.descriptor.name
            + "': start a program there that opens it, or see there why it is quarantined";
  return text;
}

void group_replica::look_for_silent_peers() {
  if (!search_.is_on() || fault_ || !is_shown())
    return;
  std::set<node_id> asked;
  for (const auto id : members_->members())
    if (id != node_->options.id && members_->is_voter(id) && peers_->registry->is_connected(id))
      asked.insert(id);
  if (!search_.look(asked, waited_ns_))
    return;
  if (const auto wait = describe_wait(); !wait.empty())
    node_->log().warning("group=" + how_.descriptor.name + " event=no_leader reason=\"" + wait
                         + "\"");
}

outcome group_replica::explain(const raft::refused_proposal& x,
                               std::optional<std::string>& wait) const {
  auto told = failed_outcome(x.reason, x.detail);
  told.leader = x.leader.value();
  if (x.reason == errc::invalid_target) {
    told.detail = "leadership can only go to another voter that is fit to lead; the voters are";
    for (const auto voter : members_->voters)
      told.detail += " " + std::to_string(voter.value());
  } else if (x.reason == errc::no_leader && told.detail.empty()) {
    if (!wait)
      wait = describe_wait();
    if (!wait->empty())
      told.detail = "the group has no leader: " + *wait;
  } else if (const auto advice = what_to_do(x.reason);
             !advice.empty() && !told.detail.empty() && !told.detail.ends_with(advice)) {
    told.detail += ": " + std::string{advice};
  }
  return told;
}

} // namespace caucus
