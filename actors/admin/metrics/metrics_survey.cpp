#include "actors/admin/metrics/metrics_survey.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// While the board is looked at, no group can begin or end.
constexpr size_t groups_at_once = 1000;
/// What a group did so long ago counts half. Long enough for several scrapes to name the same ones.
constexpr std::chrono::seconds half_life{30};

bool is_busier(const metrics_survey::busy_group& a, const metrics_survey::busy_group& b) {
  return a.heat != b.heat ? a.heat > b.heat : a.name < b.name;
}

void keep_busiest(std::vector<metrics_survey::busy_group>& among, uint64_t heat,
                  const std::string& name, uint64_t executed) {
  const bool is_full = among.size() == metrics_survey::busiest_max;
  if (heat == 0 || (is_full && heat <= among.back().heat))
    return;
  if (is_full)
    among.pop_back();
  metrics_survey::busy_group added{heat, name, executed};
  const auto place = std::upper_bound(among.begin(), among.end(), added, is_busier);
  among.insert(place, std::move(added));
}

} // namespace

metrics_survey::summary metrics_survey::look(const group_board& board, time_point now) {
  const std::lock_guard guard{mutex_};
  const bool cools = now - cooled_ >= half_life;
  if (cools)
    cooled_ = now;
  summary told;
  std::string last;
  for (bool has_more = true; has_more;) {
    size_t seen = 0;
    has_more = false;
    board.each_after(last, [&](const std::string& name, const group_gauge& x) {
      const uint64_t executed = x.executed;
      const auto heat = x.survey.heat + executed - x.survey.executed;
      keep_busiest(told.busiest, heat, name, executed);
      if (cools)
        x.survey = {.heat = heat / 2, .executed = executed};
      if (const uint64_t lag = x.lag; lag > 0 && x.role == raft::role::leader && !x.has_failed) {
        auto& most = told.lags[node_id{x.last_one}];
        most = std::max(most, lag);
      }
      if (++seen < groups_at_once)
        return true;
      last = name;
      has_more = true;
      return false;
    });
  }
  return told;
}

} // namespace caucus
