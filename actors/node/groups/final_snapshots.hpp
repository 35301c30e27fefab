#pragma once

#include "actors/context/node_context.hpp"
#include "actors/node/stop_deadline.hpp"
#include "actors/reports/report_context.hpp"
#include "actors/routing/routing_context.hpp"

namespace caucus {

/// At an orderly stop, makes a snapshot of each replica whose handlers have run since its last one.
/// So the next program needn't execute those commands again. Waits a few seconds at most.
void make_final_snapshots(const node_context& node, const routing_table& routes,
                          report_context& reports, const stop_deadline& until);

} // namespace caucus
