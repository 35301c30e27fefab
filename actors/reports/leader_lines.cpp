#include "actors/reports/leader_lines.hpp"

#include <string>
#include <utility>

namespace caucus {

namespace {

/// Limits the line's length, because all groups may lose their leader at once.
constexpr size_t leaderless_named_max = 3;

std::string describe_leaders(uint64_t changes, size_t groups,
                             const unready_groups::summary& leaderless) {
  std::string names;
  for (const auto& [name, lack] : leaderless.first)
    names += (names.empty() ? "" : ", ") + name;
  return "event=leaders_changed changes=" + std::to_string(changes)
         + " groups=" + std::to_string(groups) + " without_leader=" + std::to_string(leaderless.all)
         + (names.empty() ? "" : " such_as=\"" + names + "\"");
}

} // namespace

void leader_lines::tell(std::string_view line, int64_t now_ns, logger& log) {
  bool is_kept = false;
  {
    const std::lock_guard guard{mutex_};
    if (!is_crowded_ && now_ns - begin_ns_ >= second_ns) {
      begin_ns_ = now_ns;
      told_ = 0;
    }
    is_crowded_ |= told_ == single_lines_max;
    is_kept = is_crowded_;
    ++(is_kept ? kept_ : told_);
  }
  is_kept ? log.debug(line) : log.info(line);
}

void leader_lines::sum_up(int64_t now_ns, size_t groups, const unready_groups& unready,
                          logger& log) {
  const std::lock_guard guard{mutex_};
  if (!is_crowded_ || now_ns - begin_ns_ < second_ns)
    return;
  begin_ns_ = now_ns;
  told_ = 0;
  const auto changes = std::exchange(kept_, 0);
  const auto leaderless = unready.look(leaderless_named_max, unready_groups::lack::leader);
  is_crowded_ = changes > single_lines_max || (changes > 0 && leaderless.all > 0);
  if (changes > 0)
    log.info(describe_leaders(changes, groups, leaderless));
}

void leader_lines::finish(size_t groups, const unready_groups& unready, logger& log) {
  const std::lock_guard guard{mutex_};
  if (const auto changes = std::exchange(kept_, 0); changes > 0)
    log.info(describe_leaders(changes, groups,
                              unready.look(leaderless_named_max, unready_groups::lack::leader)));
}

} // namespace caucus
