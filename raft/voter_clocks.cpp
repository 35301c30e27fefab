#include "raft/voter_clocks.hpp"

#include "membership/quorum.hpp"

#include <algorithm>

namespace caucus::raft {

void voter_clocks::record(node_id voter, int64_t wall_ns, instant now) {
  const auto offset_ns = std::clamp<int64_t>(wall_ns, 1, wall_ns_max) - now.mono_ns;
  const auto known = std::ranges::find(clocks_, voter, &clock::voter);
  if (known == clocks_.end())
    clocks_.push_back({voter, offset_ns});
  else // An answer that was under way for longer makes its clock look slower.
    known->offset_ns = std::max(known->offset_ns, offset_ns);
}

std::optional<int64_t> voter_clocks::wall_of(node_id voter, instant now) const {
  const auto known = std::ranges::find(clocks_, voter, &clock::voter);
  if (known == clocks_.end())
    return std::nullopt;
  return std::clamp<int64_t>(now.mono_ns + known->offset_ns, 1, wall_ns_max - 1);
}

bool voter_clocks::has_all(const membership::configuration& members) const {
  return std::ranges::all_of(members.members(), [&](node_id id) {
    return !members.is_voter(id) || wall_of(id, {}).has_value();
  });
}

std::optional<wall_range> voter_clocks::range(const membership::configuration& members,
                                              instant now) const {
  // The greatest value that a majority has reached. A voter that wasn't heard has reached 0.
  const auto of_majority = [&](auto value_of) {
    const auto reached = membership::committed_index(members, [&](node_id id) {
      const auto wall_ns = wall_of(id, now);
      return index_t{wall_ns ? static_cast<uint64_t>(value_of(*wall_ns)) : 0};
    });
    return reached == membership::unbounded_index ? 0 : static_cast<int64_t>(reached.value());
  };
  const auto earliest_ns = of_majority([](int64_t x) { return x; });
  if (earliest_ns == 0)
    return std::nullopt;
  const auto latest_ns = wall_ns_max - of_majority([](int64_t x) { return wall_ns_max - x; });
  return wall_range{earliest_ns, std::max(earliest_ns, latest_ns)};
}

} // namespace caucus::raft
