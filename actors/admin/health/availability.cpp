#include "actors/admin/health/availability.hpp"

#include "actors/admin/health/sentences.hpp"
#include "membership/quorum.hpp"

#include <algorithm>

namespace caucus {

namespace {

using membership::vote;
using membership::vote_result;

bool takes_part(const group_facts& x, node_id id) {
  const auto found = x.voters.find(id);
  return found == x.voters.end() || found->second.trouble == voter_trouble::none;
}

/// Of a set of voters, or of both halves of a joint configuration.
template <class Members, class Counts>
bool has_majority(const Members& members, Counts&& counts) {
  return membership::tally_votes(
           members, [&](node_id id) { return counts(id) ? vote::granted : vote::refused; })
         == vote_result::won;
}

bool has_majority(const group_facts& x) {
  return has_majority(x.members, [&](node_id id) { return takes_part(x, id); });
}

/// Whether the loss of any one voter more is survived.
bool has_reserve(const group_facts& x) {
  const auto voters = x.members.members();
  return std::all_of(voters.begin(), voters.end(), [&](node_id lost) {
    return has_majority(x.members, [&](node_id id) { return id != lost && takes_part(x, id); });
  });
}

/// "2 of 3 members are"; `which`: "old " or "new ", if there are both.
std::string majority_of(size_t all, const std::string& which, const std::string& whom) {
  if (all == 1)
    return (which.empty() ? "the only " : "the " + which) + whom + " is";
  if (all == 2)
    return "both " + which + whom + "s are";
  return std::to_string(all / 2 + 1) + " of " + (which.empty() ? "" : "the ") + std::to_string(all)
         + " " + which + whom + "s are";
}

/// What is needed and isn't there.
struct shortage {
  std::string needed;
  std::vector<node_id> missing; ///< Those in trouble of whom too many are.
};

shortage find_shortage(const group_facts& x) {
  shortage found;
  std::set<node_id> missing;
  const bool is_joint = x.members.is_joint();
  const std::string whom = x.members.learners.empty() ? "member" : "voter";
  const auto look = [&](const std::set<node_id>& half, const std::string& which) {
    const auto is_there = [&](node_id id) { return takes_part(x, id); };
    if (half.empty() || has_majority(half, is_there))
      return;
    found.needed +=
      (found.needed.empty() ? "" : " needed, and ") + majority_of(half.size(), which, whom);
    std::copy_if(half.begin(), half.end(), std::inserter(missing, missing.end()),
                 [&](node_id id) { return !is_there(id); });
  };
  look(x.members.voters, is_joint ? "new " : "");
  look(x.members.outgoing, "old ");
  found.needed += is_joint ? " needed while members are replaced" : " needed";
  found.missing.assign(missing.begin(), missing.end());
  return found;
}

/// Those of whom any one is enough; else all of them.
std::string what_to_do(const group_facts& x, const std::vector<node_id>& missing) {
  std::vector<node_id> enough;
  std::copy_if(missing.begin(), missing.end(), std::back_inserter(enough), [&](node_id back) {
    return has_majority(x.members, [&](node_id id) { return id == back || takes_part(x, id); });
  });
  return enough.empty() ? remedies_for(x.voters, missing, "and")
                        : remedies_for(x.voters, enough, "or");
}

bool is_silent(const group_facts& x, node_id id) {
  const auto found = x.voters.find(id);
  return found != x.voters.end() && found->second.trouble == voter_trouble::silent;
}

std::string if_lost_for_good(size_t nodes) {
  return std::string{nodes == 1 ? "If it is" : "If they are"} + " lost for good";
}

/// Perhaps the silent voters are well: no other one can be reached, or they are enough to go on
/// without those that can.
bool is_perhaps_cut_off(const group_facts& x) {
  const auto all = x.members.members();
  const auto is_lost = [&](node_id id) {
    return id == x.asked || !x.members.is_voter(id) || is_silent(x, id);
  };
  return has_majority(x.members, [&](node_id id) { return is_silent(x, id); })
         || (x.members.is_voter(x.asked) && std::all_of(all.begin(), all.end(), is_lost));
}

/// Even if all others were well again, those that are silent are too many.
bool has_lost_majority(const group_facts& x) {
  return !has_majority(x.members, [&](node_id id) { return !is_silent(x, id); });
}

availability without_majority(const group_facts& x) {
  const auto found = find_shortage(x);
  availability told{
    .why = as_sentence(found.needed + "; " + describe_troubles(x.voters, found.missing, x.now_ms)),
    .next_step = as_sentence(what_to_do(x, found.missing))};
  const bool is_one = found.missing.size() == 1;
  if (is_perhaps_cut_off(x))
    told.next_step += " If " + std::string{is_one ? "it runs" : "they run"}
                      + ", check the network of " + name_nodes({x.asked}) + ".";
  if (has_lost_majority(x))
    told.next_step += " " + if_lost_for_good(found.missing.size()) + ", run 'caucus recover'.";
  return told;
}

availability without_leader(const group_facts& x) {
  if (!x.wait.empty())
    return {.why = as_sentence("the group has no leader: " + in_short(x.wait)),
            .next_step = "Look at the nodes that are named, and at their logs."};
  return {.why = "The group has no leader at the moment. Enough voters are there to elect one.",
          .next_step = "Ask again in a few seconds. If there is still none, look for no_leader in "
                       "the nodes' logs."};
}

availability with_leader(const group_facts& x) {
  std::vector<node_id> troubled;
  for (const auto& [id, state] : x.voters)
    if (x.members.is_voter(id) && state.trouble != voter_trouble::none)
      troubled.push_back(id);
  const auto leads = name_nodes({x.leader}) + " leads";
  const auto voters = x.members.voters.size();
  availability told{.is_available = true};
  if (!troubled.empty()) {
    told.why = leads + ", but " + describe_troubles(x.voters, troubled, x.now_ms);
    told.why =
      as_sentence(std::move(told.why))
      + (has_reserve(x) ? " One more loss would do no harm." : " One more loss would be too much.");
    told.next_step = as_sentence(remedies_for(x.voters, troubled, "and"));
    if (std::all_of(troubled.begin(), troubled.end(), [&](node_id id) { return is_silent(x, id); }))
      told.next_step += " " + if_lost_for_good(troubled.size()) + ", replace "
                        + (troubled.size() == 1 ? "it." : "them.");
  } else if (!has_reserve(x) && !x.members.staging.empty()) {
    const std::vector<node_id> added{x.members.staging.begin(), x.members.staging.end()};
    told.why = as_sentence(leads + ", and all voters are well");
    told.next_step =
      "Wait until " + name_nodes(added) + " can vote. If that takes long, see 'caucus status'.";
  } else if (voters == 1) {
    told.why = as_sentence(leads + " and is the only voter: the group needs it");
    told.next_step = "Add two voters if the group has to survive the loss of a node.";
  } else if (!has_reserve(x)) {
    told.why = as_sentence(leads + ", and all voters are well, but one loss would be too much");
    told.next_step =
      x.members.is_joint() ? "Wait until the change of members is done." : "Add a voter.";
  } else {
    told.why = as_sentence(leads + ", and all " + std::to_string(voters) + " voters are well");
  }
  return told;
}

availability with_busy_leader(const group_facts& x) {
  return {.why =
            as_sentence(name_nodes({x.leader})
                        + " leads, but its state machine doesn't answer: a command takes too long"),
          .next_step = "Find out what the handler waits for. Until then, let another node lead."};
}

availability without_members(const group_facts& x) {
  return {.why =
            as_sentence(name_nodes({x.asked}) + " doesn't know yet who the group's members are"),
          .next_step = "Add it to the group, or start the members that know it."};
}

} // namespace

availability judge(const group_facts& x) {
  if (x.members.voters.empty())
    return without_members(x);
  auto told = !has_majority(x)        ? without_majority(x)
              : x.leader == node_id{} ? without_leader(x)
              : x.is_leader_busy      ? with_busy_leader(x)
                                      : with_leader(x);
  if (!x.members.is_member(x.asked))
    told.why += " " + as_sentence(name_nodes({x.asked}) + " isn't a member");
  return told;
}

} // namespace caucus
