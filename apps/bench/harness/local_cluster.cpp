#include "apps/bench/harness/local_cluster.hpp"

#include "actors/routing/tick_roster.hpp"
#include "apps/bench/harness/bench_machine.hpp"
#include "apps/bench/harness/free_ports.hpp"
#include "apps/bench/harness/run_directory.hpp"

#include <caf/scoped_actor.hpp>

#include <thread>

namespace caucus::bench {

namespace {

auto make_counter() {
  return replicated<counter_actor, uint64_t>()
    .command([](uint64_t& x, caf::put_atom, const std::string&) { return ++x; })
    .query([](const uint64_t& x, caf::get_atom) { return x; });
}

} // namespace

local_cluster::local_cluster(caf::actor_system& system, const bench_options& from,
                             const std::string& directory)
  : system_{system}, from_{from} {
  auto options = make_node_options(from_);
  options.lease = options.lease || from_.has_leases;
  options.log_level = log_level::error;  // They share the terminal with the results.
  options.witness_directory = directory; // It ends with the run.
  for (uint64_t id = 0; const auto port : free_ports(from_.nodes))
    options.members[node_id{++id}] = {"127.0.0.1", port};
  for (uint64_t id = 1; id <= from_.nodes; ++id) {
    options.id = node_id{id};
    options.data_directory = directories.emplace_back(directory + "/" + std::to_string(id));
    auto& started = nodes_.emplace_back(require(node::start(system_, options)));
    const auto opened = require(started.create_group("bytes", make_bench_machine));
    if (id == 1)
      bytes = opened;
    counters.push_back(started.spawn_replicated("typed", make_counter()));
  }
  first_address = to_string(nodes_.front().peer_endpoint());
  lead("bytes");
  lead("typed");
}

std::vector<group_actor> local_cluster::open_groups(size_t count) {
  const auto name_of = [](size_t i) { return "group-" + std::to_string(i); };
  for (size_t i = 0; i < count; ++i)
    for (auto& one : nodes_)
      require(one.create_group(name_of(i), make_bench_machine));
  std::vector<group_actor> leaders;
  for (size_t i = 0; i < count; ++i)
    leaders.push_back(wait_for_leader(name_of(i)));
  return leaders;
}

void local_cluster::wait_for_sleep(uint64_t groups) const {
  if (groups == 0)
    return;
  constexpr uint64_t spare_ticks = 5;
  constexpr uint64_t groups_per_tick = tick_roster::limits{}.led;
  const auto options = make_node_options(from_);
  const auto ticks = (options.quiesce_ticks + spare_ticks) * (1 + groups / groups_per_tick);
  std::this_thread::sleep_for(std::chrono::milliseconds{ticks * options.tick_ms});
}

group_actor local_cluster::wait_for_leader(const std::string& name) {
  caf::scoped_actor self{system_};
  const auto deadline = std::chrono::steady_clock::now() + patience;
  while (std::chrono::steady_clock::now() < deadline) {
    uint64_t leader = 0;
    self->request(*nodes_.front().group(name), patience, status_request{})
      .receive([&](const group_status& x) { leader = x.leader; }, [](const caf::error&) {});
    if (leader != 0)
      return require(nodes_.at(leader - 1).group(name));
    std::this_thread::sleep_for(std::chrono::milliseconds{10});
  }
  fail("group '{}' has no leader", name);
}

void local_cluster::lead(const std::string& name) {
  caf::scoped_actor self{system_};
  bool leads = false;
  for (int tries = 0; tries < 100 && !leads; ++tries) {
    std::this_thread::sleep_for(std::chrono::milliseconds{100});
    for (const auto& one : nodes_) // Only the leader can hand over.
      self->request(*one.group(name), patience, transfer_leadership{1})
        .receive([&](const outcome& x) { leads |= x.kind == outcome_kind::committed; },
                 [](const caf::error&) {});
  }
  if (!leads)
    fail("the first node didn't become the leader of group '{}'", name);
}

bool with_local_cluster(const bench_options& options,
                        bool (*measure)(caf::actor_system&, local_cluster&, const bench_options&)) {
  const run_directory directory{options.data, options.keep};
  caf::actor_system_config config;
  setup(config);
  caf::actor_system system{config};
  local_cluster nodes{system, options, directory.path()};
  return measure(system, nodes, options);
}

} // namespace caucus::bench
