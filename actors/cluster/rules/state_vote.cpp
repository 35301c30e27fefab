#include "actors/cluster/rules/state_vote.hpp"

#include <optional>

namespace caucus::cluster {

namespace {

const trace_sample* sample_at(const trace_samples& all, uint64_t index) {
  const auto found = std::ranges::find(all, index, &trace_sample::index);
  return found == all.end() ? nullptr : &*found;
}

bool has_other_log(const trace_samples& a, const trace_samples& b) {
  return std::ranges::any_of(a, [&](const trace_sample& x) {
    const auto* other = sample_at(b, x.index);
    return other != nullptr && other->stamp != x.stamp;
  });
}

/// Whether two replicas agree at the newest entry that both have a sample of.
std::optional<bool> agree(const trace_samples& a, const trace_samples& b) {
  if (!has_other_log(a, b))
    for (const auto& x : a)
      if (const auto* other = sample_at(b, x.index))
        return *other == x;
  return std::nullopt;
}

/// Precondition: the two don't agree.
uint64_t first_difference(const trace_samples& a, const trace_samples& b) {
  uint64_t first = 0;
  for (const auto& x : a)
    if (const auto* other = sample_at(b, x.index)) {
      if (*other == x)
        break;
      first = x.index;
    }
  return first;
}

} // namespace

uint64_t agreed_index(const trace_samples& own, std::span<const trace_samples> voters) {
  for (const auto& sample : own) {
    const auto has_it = [&](const auto& x) { return std::ranges::count(x, sample) != 0; };
    if (2 * std::ranges::count_if(voters, has_it) > std::ssize(voters))
      return sample.index;
  }
  return 0;
}

state_verdict judge_state(const trace_samples& own, std::span<const trace_samples> voters) {
  const auto is_majority = [&](const auto& fits) {
    return 2 * std::ranges::count_if(voters, fits) > std::ssize(voters);
  };
  if (own.empty())
    return {};
  if (agreed_index(own, voters) == own.front().index)
    return {state_standing::confirmed};
  state_verdict verdict;
  if (is_majority([&](const auto& x) { return agree(own, x) == true; }))
    verdict.standing = state_standing::supported;
  for (const auto& rival : voters) {
    if (agree(own, rival) != false)
      continue;
    const auto first = first_difference(own, rival);
    // The majority must share a sample from after the difference. Earlier ones prove nothing.
    for (const auto& sample : rival)
      if (sample.index >= first && is_majority([&](const auto& x) {
            return std::ranges::count(x, sample) != 0 && agree(rival, x) == true;
          }))
        return {state_standing::outvoted, first};
    // A voter that is behind the difference agrees with both sides, and so supports neither.
    if (!is_majority(
          [&](const auto& x) { return agree(own, x) == true && agree(rival, x) == false; }))
      verdict = {state_standing::disputed,
                 verdict.first_difference == 0 ? first : std::min(verdict.first_difference, first)};
  }
  return verdict;
}

} // namespace caucus::cluster
