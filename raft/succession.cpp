// Elections that begin on evidence of the leader's end, without the election timeout (ADR 0062).
// The evidence may be wrong. It only lets a replica ask for and grant pre-votes, so a leader stays
// unless a majority has lost it.

#include "raft/core.hpp"

#include <algorithm>

namespace caucus::raft {

namespace {

/// Voters learn of the leader's end at about the same time. An older request has another cause.
constexpr uint64_t early_request_ticks_max = 2;
/// A voter that has granted a pre-vote gives that candidate so long to ask for its vote.
constexpr uint32_t candidate_ticks = 4;

} // namespace

/// All voters compute the same order. It differs between groups, which spreads their leaderships.
std::vector<node_id> core::successors_of(node_id leader) const {
  auto voters = members().members();
  std::erase_if(voters, [&](node_id id) { return id == leader || !members().is_voter(id); });
  const auto seed = rng::mix(options_.group.value() + rng::mix(term_.value()));
  std::ranges::sort(voters, {}, [seed](node_id id) { return rng::mix(seed + id.value()); });
  return voters;
}

void core::on(const peer_gone& x) {
  auto* following = as<follower_role>();
  if (following == nullptr || leader_ == node_id{} || x.peer != leader_ || !options_.pre_vote)
    return;
  const auto early = std::exchange(following->early, {});
  set_leader({});
  stay_awake();

  const auto order = successors_of(x.peer);
  const auto own = std::ranges::find(order, options_.self);
  auto& plan = succession_.emplace();
  plan.term = term_;
  plan.ticks_left = options_.election_ticks * (uint32_t{priority_max} - priority()) / priority_max;
  if (own != order.begin()) {
    plan.predecessor = *std::prev(own);
    plan.ticks_left +=
      1 + static_cast<uint32_t>(own - order.begin()); // The first tick may be near.
  }
  if (early.from != node_id{} && ticks_ - early.tick <= early_request_ticks_max)
    on(early.from, early.request);
}

void core::note_pre_vote_request(node_id from, const request_vote& x) {
  if (x.term != term_ + 1 || !members().is_voter(from))
    return;
  if (!succession_) {
    if (auto* following = as<follower_role>())
      following->early = {from, x, ticks_};
  } else if (!is_up_to_date(x.last)) {
    if (from == succession_->predecessor)
      succession_->ticks_left = 0; // It may be unable to win without us.
  } else if (std::ranges::count(succession_->supported, from) == 0) {
    succession_->supported.push_back(from);
    succession_->ticks_left += candidate_ticks;
  }
}

/// The promises of all voters end together, so the turns begin only then.
void core::tick_succession() {
  if (succession_ && succession_->ticks_left > 0 && !is_promised())
    --succession_->ticks_left;
}

void core::advance_succession() {
  if (succession_->term != term_) {
    succession_.reset();
  } else if (leader_ != node_id{}) {
    // The leader lives. Without these refusals, a candidate could add up the pre-votes of voters
    // whose links failed one after the other.
    for (const auto candidate : succession_->supported)
      reply_when_durable(candidate, vote_reply{.term = term_, .is_pre_vote = true});
    succession_.reset();
  } else if (succession_->ticks_left == 0 && role() == role::follower && !is_promised()
             && priority() != 0 && has_room_ && !newcomer_ && !is_removed()
             && members().is_voter(options_.self)) {
    become_pre_candidate();
  }
}

} // namespace caucus::raft
