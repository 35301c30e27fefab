#include "actors/cluster/health/availability.hpp"

#include "actors/cluster/health/sentences.hpp"

#include <algorithm>

namespace caucus {

namespace {

bool is_participating(const group_facts& facts, node_id id) {
  return facts.state_of(id).acknowledges();
}

/// Returns whether a majority of voters would still work after the loss of any one. That is what
/// `assess_stop` asks for, too.
bool tolerates_another_failure(const group_facts& facts) {
  return std::ranges::all_of(facts.members.members(), [&](node_id lost) {
    return has_majority_of(facts.members, [&](node_id id) {
      return id != lost && facts.state_of(id).problem == voter_problem::none;
    });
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
    if (half.empty() || has_majority_of(half, is_healthy))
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
    return has_majority_of(facts.members,
                           [&](node_id id) { return id == back || is_participating(facts, id); });
  });
  return enough.empty() ? remedies_for(facts.voters, missing, "and")
                        : remedies_for(facts.voters, enough, "or");
}

bool is_disconnected(const group_facts& facts, node_id id) {
  return facts.state_of(id).problem == voter_problem::disconnected;
}

/// What brings a group back whose majority is gone.
std::string way_to_recover(const group_facts& facts) {
  switch (facts.origin) {
    case group_origin::placed:
      return "run 'caucus remove', or 'caucus recover --catalog' if the catalog has no majority "
             "either; then the group can be recovered, restored or deleted";
    case group_origin::catalog: return "run 'caucus recover --catalog'";
    case group_origin::program: break;
  }
  return "run 'caucus recover'";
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
  return has_majority_of(facts.members, [&](node_id id) { return is_disconnected(facts, id); })
         || (facts.members.is_voter(facts.local_node)
             && std::all_of(all.begin(), all.end(), is_lost));
}

/// Returns whether the connected voters are too few for a majority, even if all were healthy.
bool has_lost_majority(const group_facts& facts) {
  return !has_majority_of(facts.members, [&](node_id id) { return !is_disconnected(facts, id); });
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
    verdict.next_step +=
      " " + if_lost_for_good(found.missing.size()) + ", " + way_to_recover(facts) + ".";
  return verdict;
}

availability after_loss_of_majority(const group_facts& facts) {
  auto verdict = without_majority(facts);
  verdict.next_step =
    "If the old disks are still there, keep them, and see docs/how-to/replace-a-disk.md. Otherwise "
    + (facts.origin == group_origin::placed
         ? "run 'caucus recover --catalog' if the catalog is lost too, and then 'caucus recover "
           "--group GROUP'"
         : way_to_recover(facts))
    + ".";
  return verdict;
}

availability without_state() {
  return {.explanation = "No replica has a readable snapshot, so none can execute a command.",
          .next_step = "Put back sound copies of the snapshot or database files, or restore the "
                       "group from a backup: see docs/how-to/repair-a-group.md."};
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

availability with_majority(const group_facts& facts) {
  std::vector<node_id> unhealthy;
  for (const auto& [id, state] : facts.voters)
    if (facts.members.is_voter(id) && state.problem != voter_problem::none)
      unhealthy.push_back(id);
  const auto leads =
    facts.should_run() ? format_nodes({facts.leader}) + " leads" : "the group is closed";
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
  } else if (!facts.members.staging.empty()
             && (!tolerates_another_failure(facts) || voters < facts.voters_meant)) {
    const std::vector<node_id> added{facts.members.staging.begin(), facts.members.staging.end()};
    verdict.explanation = as_sentence(leads + ", and all voters are well");
    verdict.next_step =
      "Wait until " + format_nodes(added) + " can vote. If that takes long, see 'caucus status'.";
  } else if (voters < facts.voters_meant && facts.voters_meant >= 3) {
    verdict.explanation =
      as_sentence(leads + ", but it has only " + std::to_string(voters) + " of its "
                  + std::to_string(facts.voters_meant) + " voters");
    verdict.next_step = "Wait for the cluster to add one. If that takes long, see 'caucus nodes'.";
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
          .next_step =
            std::string{"If the leader's log names a workflow, follow its advice. Otherwise find "
                        "out what the handler waits for. "}
            + (facts.members.voters.size() > 1 ? "Until then, let another node lead. " : "")
            + "If it never returns, see 'caucus skip'."};
}

availability with_loading_leader(const group_facts& facts) {
  return {.explanation =
            as_sentence("the leader can't execute commands yet: "
                        + describe_problems(facts.voters, {facts.leader}, facts.now_ms)),
          .next_step = as_sentence(remedies_for(facts.voters, {facts.leader}, "and"))};
}

availability without_members(const group_facts& facts) {
  return {.explanation = as_sentence(format_nodes({facts.local_node})
                                     + " doesn't know yet who the group's members are"),
          .next_step = "Add it to the group, or start the members that know it."};
}

std::string ways_out_of_loss(const group_facts& facts) {
  const std::string survivors = facts.members.voters.empty()
                                  ? ""
                                  : "'caucus recover --group GROUP' shows what is left of it, and "
                                    "with --yes continues from that. ";
  return survivors + "'caucus restore FILE' brings a backup in. Otherwise delete it.";
}

availability by_standing(const group_facts& facts) {
  switch (facts.standing) {
    case group_standing::unmarked:
      return {.explanation = "The group is new, and takes commands once the catalog has marked it.",
              .next_step = "The catalog needs a majority of its voters: see 'caucus status'."};
    case group_standing::importing:
      return {.explanation = "The group is being restored from a backup.",
              .next_step = "If its node has restarted since, restore it again."};
    case group_standing::not_offered:
      return {.explanation = "No node's program offers the group's kind.",
              .next_step =
                "Start a program that offers it, or delete the kind with 'caucus delete-kind'."};
    case group_standing::lost:
      return {.explanation = as_sentence(facts.standing_reason),
              .next_step = ways_out_of_loss(facts)};
    case group_standing::missing:
      return {.explanation = "The shard is missing: it was deleted, or a backup lacked it.",
              .next_step = "'caucus restore FILE' brings a backup in. 'caucus begin GROUP' begins "
                           "it empty."};
    default: return {.explanation = as_sentence(facts.standing_reason)};
  }
}

availability put_into_words(const group_facts& facts, health_finding finding) {
  switch (finding) {
    case health_finding::standing: return by_standing(facts);
    case health_finding::no_members: return without_members(facts);
    case health_finding::majority_lost: return after_loss_of_majority(facts);
    case health_finding::no_state: return without_state();
    case health_finding::no_majority: return without_majority(facts);
    case health_finding::no_leader: return without_leader(facts);
    case health_finding::leader_stuck: return with_busy_leader(facts);
    case health_finding::leader_loading: return with_loading_leader(facts);
    default: return with_majority(facts);
  }
}

} // namespace

availability assess_availability(const group_facts& facts) {
  auto verdict = judge_health(facts);
  auto told = put_into_words(facts, verdict.finding);
  if (facts.standing == group_standing::closed) {
    told.is_available = false;
    if (verdict.health == health_state::well)
      told = {.explanation = "The group is closed.", .next_step = "'caucus begin' opens it."};
    else if (verdict.health != health_state::degraded)
      told.explanation = "The group is closed. " + told.explanation;
  }
  if (facts.origin == group_origin::program && !facts.members.voters.empty()
      && !facts.members.is_member(facts.local_node))
    told.explanation += " " + as_sentence(format_nodes({facts.local_node}) + " isn't a member");
  told.verdict = std::move(verdict);
  return told;
}

} // namespace caucus
