// `caucus keep-state`: chooses between replicas that differ while no state has a majority.

#include "apps/caucus/cluster/commands.hpp"
#include "base/printable.hpp"

#include <iostream>
#include <thread>

namespace caucus_tool {

namespace {

bool has_reason(cluster_client& client, const cluster_options& options,
                std::initializer_list<const char*> codes) {
  const auto verdict =
    value_or_throw(client.get(options.group_path() + "/why", cluster_client::diagnosis_timeout));
  const auto& reasons = array_field(verdict.fields, "reasons");
  return std::find_first_of(reasons.begin(), reasons.end(), codes.begin(), codes.end())
         != reasons.end();
}

} // namespace

int run_keep_state(const cluster_options& options) {
  using namespace std::chrono_literals;
  if (!options.is_confirmed)
    throw failure{2, "this replaces the state of the group's other replicas, which keep a copy of "
                     "theirs: add --yes"};
  auto client = options.make_client();
  if (!has_reason(client, options, {"state_differs"}))
    throw failure{1, "the group's replicas aren't known to differ (see caucus why)"};
  // Replicas get their snapshots from the leader.
  value_or_throw(client.post(options.group_path() + "/transfer", {{"to", options.node}}));
  const auto group = value_or_throw(client.get(options.group_path()));
  for (const auto& member : array_field(group.fields, "members")) {
    const auto id = static_cast<uint64_t>(int_field(member, "node"));
    if (id == options.node)
      continue;
    const auto address = client.address_of(id);
    if (const auto asked = address
                             ? client.post_to(*address, options.group_path() + "/discard-state",
                                              {{"leader", options.node}})
                             : address.reason();
        !asked)
      std::cerr << "caucus: node " << id
                << " keeps its state for now: " << caucus::printable(asked.reason().what) << '\n';
  }
  const auto deadline =
    std::chrono::steady_clock::now() + std::chrono::milliseconds{options.timeout_ms};
  while (has_reason(client, options, {"state_differs", "state_missing"})) {
    if (std::chrono::steady_clock::now() > deadline)
      throw failure{
        3,
        "the replicas don't agree yet, or a handler has made them differ again (see caucus why)"};
    std::this_thread::sleep_for(200ms);
  }
  std::cout << "the replicas agree again\n";
  return 0;
}

} // namespace caucus_tool
