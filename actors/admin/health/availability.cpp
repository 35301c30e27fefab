#include "actors/admin/health/availability.hpp"

#include "actors/admin/health/sentences.hpp"
#include "membership/quorum.hpp"

#include <algorithm>

namespace caucus {

namespace {

using membership::vote;
using membership::vote_result;

bool is_participating(const group_facts& facts, node_id id) {
  const auto found = facts.voters.find(id);
  return found == facts.voters.end() || found->second.problem == voter_problem::none;
}

/// `members` is a set of voters or a configuration. A joint configuration needs a majority in both
/// halves.
template <class Members, class Counts>
bool has_majority(const Members& members, Counts&& counts) {
  return membership::tally_votes(
           members, [&](node_id id) { return counts(id) ? vote::granted : vote::refused; })
         == vote_result::won;
}

/// A voter without a state still stores entries. That is enough for a leader that has its state.
bool has_working_majority(const group_facts& facts) {
  const bool can_leader_execute =
    facts.leader != node_id{} && is_participating(facts, facts.leader);
  return has_majority(facts.members, [&](node_id id) {
    return is_participating(facts, id)
           || (can_leader_execute && facts.voters.at(id).problem == voter_problem::lost_state);
  });
}

/// Returns whether the group would keep its majority after losing any one more voter.
bool tolerates_another_failure(const group_facts& facts) {
  const auto voters = facts.members.members();
  return std::all_of(voters.begin(), voters.end(), [&](node_id lost) {
    return has_majority(facts.members,
                        [&](node_id id) { return id != lost && is_participating(facts, id); });
  });
}

/// Returns a phrase such as "2 of 3 members are". `qualifier` is "old " or "new " in a joint
/// configuration, and empty otherwise.
std::string majority_of(size_t count, const std::string& qualifier, const std::string& noun) {
  if (count == 1)
    return (qualifier.empty() ? "the only " : "the " + qualifier) + noun + " is";
  if (count == 2)
    return "both " + qualifier + noun + "s are";
  return std::to_string(count / 2 + 1) + " of " + (qualifier.empty() ? "" : "the ")
         + std::to_string(count) + " " + qualifier + noun + "s are";
}

/// Describes the majority that a group lacks.
struct shortage {
  std::string needed;
  std::vector<node_id> missing; ///< The unhealthy voters of each half that lacks a majority.
};

shortage find_shortage(const group_facts& facts) {
  shortage found;
  std::set<node_id> missing;
  const bool is_joint = facts.members.is_joint();
  const std::string noun = facts.members.learners.empty() ? "member" : "voter";
  const auto check_half = [&](const std::set<node_id>& half, const std::string& qualifier) {
    const auto is_healthy = [&](node_id id) { return is_participating(facts, id); };
    if (half.empty() || has_majority(half, is_healthy))
      return;
    found.needed +=
      (found.needed.empty() ? "" : " needed, and ") + majority_of(half.size(), qualifier, noun);
    std::copy_if(half.begin(), half.end(), std::inserter(missing, missing.end()),
                 [&](node_id id) { return !is_healthy(id); });
  };
  check_half(facts.members.voters, is_joint ? "new " : "");
  check_half(facts.members.outgoing, "old ");
  found.needed += is_joint ? " needed while members are replaced" : " needed";
  found.missing.assign(missing.begin(), missing.end());
  return found;
}

/// Suggests remedies for the voters of which any single one would restore the majority. If there is
/// no such voter, suggests remedies for all.
std::string suggest_remedies(const group_facts& facts, const std::vector<node_id>& missing) {
  std::vector<node_id> enough;
  std::copy_if(missing.begin(), missing.end(), std::back_inserter(enough), [&](node_id back) {
    return has_majority(facts.members,
                        [&](node_id id) { return id == back || is_participating(facts, id); });
  });
  return enough.empty() ? remedies_for(facts.voters, missing, "and")
                        : remedies_for(facts.voters, enough, "or");
}

bool is_disconnected(const group_facts& facts, node_id id) {
  const auto found = facts.voters.find(id);
  return found != facts.voters.end() && found->second.problem == voter_problem::disconnected;
}

std::string if_lost_for_good(size_t nodes) {
  return std::string{nodes == 1 ? "If it is" : "If they are"} + " lost for good";
}

/// Returns whether the local node may be the one that is partitioned: it reaches no other voter, or
/// the disconnected voters form a majority by themselves.
bool is_perhaps_cut_off(const group_facts& facts) {
  const auto all = facts.members.members();
  const auto is_lost = [&](node_id id) {
    return id == facts.local_node || !facts.members.is_voter(id) || is_disconnected(facts, id);
  };
  return has_majority(facts.members, [&](node_id id) { return is_disconnected(facts, id); })
         || (facts.members.is_voter(facts.local_node)
             && std::all_of(all.begin(), all.end(), is_lost));
}

/// Returns whether the connected voters are too few for a majority, even if all were healthy.
bool has_lost_majority(const group_facts& facts) {
  return !has_majority(facts.members, [&](node_id id) { return !is_disconnected(facts, id); });
}

availability without_majority(const group_facts& facts) {
  const auto found = find_shortage(facts);
  availability verdict{
    .explanation = as_sentence(found.needed + "; "
                               + describe_problems(facts.voters, found.missing, facts.now_ms)),
    .next_step = as_sentence(suggest_remedies(facts, found.missing))};
  const bool is_one = found.missing.size() == 1;
  if (is_perhaps_cut_off(facts))
    verdict.next_step += " If " + std::string{is_one ? "it runs" : "they run"}
                         + ", check the network of " + format_nodes({facts.local_node}) + ".";
  if (has_lost_majority(facts))
    verdict.next_step += " " + if_lost_for_good(found.missing.size()) + ", run 'caucus recover'.";
  return verdict;
}

availability without_leader(const group_facts& facts) {
  if (!facts.leaderless_reason.empty())
    return {.explanation =
              as_sentence("the group has no leader: " + to_short_line(facts.leaderless_reason)),
            .next_step = "Look at the nodes that are named, and at their logs."};
  return {.explanation =
            "The group has no leader at the moment. Enough voters are there to elect one.",
          .next_step = "Ask again in a few seconds. If there is still none, look for no_leader in "
                       "the nodes' logs."};
}

availability with_leader(const group_facts& facts) {
  std::vector<node_id> unhealthy;
  for (const auto& [id, state] : facts.voters)
    if (facts.members.is_voter(id) && state.problem != voter_problem::none)
      unhealthy.push_back(id);
  const auto leads = format_nodes({facts.leader}) + " leads";
  const auto voters = facts.members.voters.size();
  availability verdict{.is_available = true};
  if (!unhealthy.empty()) {
    verdict.explanation =
      leads + ", but " + describe_problems(facts.voters, unhealthy, facts.now_ms);
    verdict.explanation =
      as_sentence(std::move(verdict.explanation))
      + (tolerates_another_failure(facts) ? " One more loss would do no harm."
                                          : " One more loss would be too much.");
    verdict.next_step = as_sentence(remedies_for(facts.voters, unhealthy, "and"));
    if (std::all_of(unhealthy.begin(), unhealthy.end(),
                    [&](node_id id) { return is_disconnected(facts, id); }))
      verdict.next_step += " " + if_lost_for_good(unhealthy.size()) + ", replace "
                           + (unhealthy.size() == 1 ? "it." : "them.");
  } else if (!tolerates_another_failure(facts) && !facts.members.staging.empty()) {
    const std::vector<node_id> added{facts.members.staging.begin(), facts.members.staging.end()};
    verdict.explanation = as_sentence(leads + ", and all voters are well");
    verdict.next_step =
      "Wait until " + format_nodes(added) + " can vote. If that takes long, see 'caucus status'.";
  } else if (voters == 1) {
    verdict.explanation = as_sentence(leads + " and is the only voter: the group needs it");
    verdict.next_step = "Add two voters if the group has to survive the loss of a node.";
  } else if (!tolerates_another_failure(facts)) {
    verdict.explanation =
      as_sentence(leads + ", and all voters are well, but one loss would be too much");
    verdict.next_step =
      facts.members.is_joint() ? "Wait until the change of members is done." : "Add a voter.";
  } else {
    verdict.explanation =
      as_sentence(leads + ", and all " + std::to_string(voters) + " voters are well");
  }
  return verdict;
}

availability with_busy_leader(const group_facts& facts) {
  return {.explanation =
            as_sentence(format_nodes({facts.leader})
                        + " leads, but its state machine doesn't answer: a command takes too long"),
          .next_step = "Find out what the handler waits for. Until then, let another node lead."};
}

availability without_members(const group_facts& facts) {
  return {.explanation = as_sentence(format_nodes({facts.local_node})
                                     + " doesn't know yet who the group's members are"),
          .next_step = "Add it to the group, or start the members that know it."};
}

} // namespace

availability assess_availability(const group_facts& facts) {
  if (facts.members.voters.empty())
    return without_members(facts);
  auto verdict = !has_working_majority(facts) ? without_majority(facts)
                 : facts.leader == node_id{}  ? without_leader(facts)
                 : facts.is_leader_busy       ? with_busy_leader(facts)
                                              : with_leader(facts);
  if (!facts.members.is_member(facts.local_node))
    verdict.explanation += " " + as_sentence(format_nodes({facts.local_node}) + " isn't a member");
  return verdict;
}

} // namespace caucus
