// How a new leader learns what time it is by the log, without trusting any one clock (ADR 0022).

#include "raft/core.hpp"

#include <algorithm>

namespace caucus::raft {

namespace {

/// An elected candidate whose voters disagree about the time waits this long for the others.
constexpr uint32_t clock_wait_ticks = 2;

} // namespace

vote_reply core::with_clocks(vote_reply reply, const request_vote& asked) const {
  reply.wall_ns = std::clamp<int64_t>(now_.wall_ns, 1, voter_clocks::wall_ns_max);
  if (time_.is_running() && asked.last == log_.last_entry())
    reply.log_time_ns = std::clamp<int64_t>(time_.counted(now_), 0, voter_clocks::wall_ns_max);
  return reply;
}

void core::note_clocks(node_id from, const vote_reply& x) {
  voter_clocks* clocks = nullptr;
  if (auto* sounding = as<pre_candidate_role>())
    clocks = &sounding->clocks;
  else if (auto* running = as<candidate_role>())
    clocks = &running->clocks;
  if (clocks == nullptr || x.term < term_ || x.wall_ns == 0)
    return;
  clocks->record(from, x.wall_ns, now_);
  if (x.log_time_ns != 0 && !time_.is_running())
    time_.count_from(x.log_time_ns, now_);
}

voter_clocks core::clocks_of_election() const {
  auto clocks = std::get<candidate_role>(role_).clocks;
  clocks.record(options_.self, now_.wall_ns, now_);
  return clocks;
}

bool core::awaits_clocks() const {
  if (time_.is_running() || elapsed_ >= std::min(clock_wait_ticks, options_.election_ticks / 2))
    return false;
  const auto clocks = clocks_of_election();
  const auto range = clocks.range(members(), now_);
  return range && !range->is_narrow() && !clocks.has_all(members());
}

void core::settle_time() {
  time_.begin_leading(time_lag_ns_, clocks_of_election().range(members(), now_), now_);
}

} // namespace caucus::raft
