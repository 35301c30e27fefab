#include "actors/admin/metrics/group_scanner.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// The board is read in batches, because no replica can open or close while it is locked.
constexpr size_t groups_at_once = 1000;
/// The half-life of a group's activity score. It is long enough that consecutive scrapes name the
/// same groups.
constexpr std::chrono::seconds half_life{30};

bool is_busier(const group_scanner::busy_group& a, const group_scanner::busy_group& b) {
  return a.score != b.score ? a.score > b.score : a.name < b.name;
}

void keep_busiest(std::vector<group_scanner::busy_group>& busiest, uint64_t score,
                  const std::string& name, uint64_t executed) {
  const bool is_full = busiest.size() == group_scanner::busiest_max;
  if (score == 0 || (is_full && score <= busiest.back().score))
    return;
  if (is_full)
    busiest.pop_back();
  group_scanner::busy_group added{score, name, executed};
  const auto position = std::upper_bound(busiest.begin(), busiest.end(), added, is_busier);
  busiest.insert(position, std::move(added));
}

} // namespace

group_scanner::summary group_scanner::scan(const group_board& board, time_point now) {
  const std::lock_guard guard{mutex_};
  const bool decays = now - decayed_at_ >= half_life;
  if (decays)
    decayed_at_ = now;
  summary found;
  std::string last;
  for (bool has_more = true; has_more;) {
    size_t seen = 0;
    has_more = false;
    board.each_after(last, [&](const std::string& name, const group_gauge& gauge) {
      const uint64_t executed = gauge.executed;
      const auto score = gauge.survey.heat + executed - gauge.survey.executed;
      keep_busiest(found.busiest, score, name, executed);
      if (decays)
        gauge.survey = {.heat = score / 2, .executed = executed};
      if (const uint64_t lag = gauge.lag;
          lag > 0 && gauge.role == raft::role::leader && !gauge.has_failed) {
        auto& most = found.lags[node_id{gauge.last_one}];
        most = std::max(most, lag);
      }
      if (++seen < groups_at_once)
        return true;
      last = name;
      has_more = true;
      return false;
    });
  }
  return found;
}

} // namespace caucus
