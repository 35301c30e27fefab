#include "actors/node/groups/final_snapshots.hpp"

#include <caf/send.hpp>

namespace caucus {

void make_final_snapshots(const node_context& node, const routing_table& routes,
                          report_context& reports, const stop_deadline& until) {
  constexpr std::chrono::seconds snapshots_time_max{5};
  const auto stuck = reports.replicas.stuck();
  const auto unfinished = std::make_shared<char>();
  for (const auto& [group, trace] : reports.traces->all())
    if (const auto replica = routes.find(group_id{group});
        replica && trace->needs_snapshot && !stuck.contains(trace->group))
      caf::anon_send(replica, group_final_snapshot{unfinished});
  if (!node.environment->wait_until([&] { return unfinished.use_count() == 1; },
                                    until.share(snapshots_time_max)))
    node.log().warning(
      "event=stop_without_snapshots groups=" + std::to_string(unfinished.use_count() - 1)
      + R"( reason="there was no time; the next start executes their logs again")");
}

} // namespace caucus
