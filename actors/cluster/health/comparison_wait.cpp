#include "actors/cluster/health/comparison_wait.hpp"

#include "actors/cluster/health/sentences.hpp"

namespace caucus::cluster {

std::string comparison_wait::find_lack(const report_context& reports) {
  std::string lack;
  for (const auto& [id, trace] : reports.traces->all()) {
    const auto samples = trace->samples();
    const auto gauge = reports.board.find(trace->group);

    if (samples.empty() || !trace->is_comparable || !gauge || gauge->has_failed)
      continue;
    const bool has_run_handlers = samples.front().hash != 0;
    const auto goal =
      goals_.try_emplace(id, has_run_handlers ? samples.front().index : 0).first->second;
    if (trace->settled_index < goal && lack.empty())
      lack = "the state of group '" + to_short_line(trace->group) + "' on this node "
             + (trace->is_disputed ? "differs from another replica's"
                                   : "hasn't been confirmed by the other replicas yet");
  }
  if (lack.empty())
    goals_.clear();
  return lack;
}

} // namespace caucus::cluster
