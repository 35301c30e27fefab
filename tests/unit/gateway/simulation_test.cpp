// Callers with keys, and subscribers that reconnect, while nodes crash and the network splits.
// CAUCUS_SEEDS sets the number of seeds.

#include "base/rng.hpp"
#include "tests/unit/gateway/gateway_cluster.hpp"

namespace notebooks {

namespace {

constexpr uint64_t simulated_nodes = 4; // So that one has no replica of a shard or placed group.

/// Counts up in one actor, and sends each command again until it has a result.
struct keyed_caller {
  string actor;
  uint64_t done = 0;
  uint64_t node = 0;
  exchange_ptr request{};
};

struct reconnecting_subscriber {
  string actor;
  uint64_t seen = 0;
  uint64_t node = 0;
  exchange_ptr stream{};
};

class gateway_simulation {
public:
  explicit gateway_simulation(uint64_t seed)
    : random_{seed}, nodes_{simulated_nodes, seed, [](auto& options) {
                              options.snapshot_entries = 25;
                              options.snapshot_interval_ms = 100;
                              options.compare_entries = 10;
                              options.proposal_timeout_ms = 3000;
                            }} {
    for (const auto& actor : all_sorts) {
      callers_.push_back({actor});
      subscribers_.insert(subscribers_.end(), 3, {actor});
    }
  }

  void run() {
    nodes_.pass(2s);
    for (int step = 0; step < 400; ++step) {
      if (random_.below(20) == 0)
        cause_fault();
      step_clients(true);
    }
    repair();
    for (int step = 0; step < 200; ++step)
      step_clients(false);
    for (const auto& caller : callers_) {
      CHECK(caller.done > 10);
      CHECK_FALSE(caller.request);
      for (const auto& x : subscribers_)
        if (x.actor == caller.actor)
          CHECK(x.seen == caller.done);
    }
    CHECK(nodes_.log().find("event=quarantined") == string::npos);
  }

  uint64_t replays = 0;

private:
  uint64_t running_node() {
    for (;;)
      if (const auto id = 1 + random_.below(simulated_nodes); nodes_.is_running(id))
        return id;
  }
  void repair() {
    nodes_.network().heal_all();
    for (uint64_t id = 1; id <= simulated_nodes; ++id)
      if (!nodes_.is_running(id))
        nodes_.restart(id);
  }
  void cause_fault() {
    repair();
    const auto victim = running_node();
    if (random_.below(2) == 0)
      return nodes_.crash(victim);
    for (uint64_t id = 1; id <= simulated_nodes; ++id)
      if (id != victim)
        nodes_.network().cut(caucus::node_id{victim}, caucus::node_id{id});
  }

  void step_clients(bool may_begin) {
    nodes_.network().redial();
    nodes_.advance(100ms);
    for (auto& x : callers_)
      step_caller(x, may_begin);
    for (auto& x : subscribers_)
      step_subscriber(x, may_begin);
  }
  void step_caller(keyed_caller& x, bool may_begin) {
    const bool loses_answer = may_begin && random_.below(10) == 0;
    if (x.request && !x.request->is_over() && nodes_.is_running(x.node) && !loses_answer)
      return;
    if (x.request && x.request->is_over() && !loses_answer && x.request->response.status < 500) {
      REQUIRE(x.request->summary() == "200 \"" + std::to_string(++x.done) + "\"");
      replays += x.request->is_replay() ? 1 : 0;
      x.request.reset();
    }
    if (x.request || may_begin) {
      x.node = running_node();
      x.request = nodes_.begin_note(x.node, x.actor, "#n", std::to_string(x.done));
    }
  }
  void step_subscriber(reconnecting_subscriber& x, bool may_leave) {
    if (x.stream && random_.below(3) != 0)
      for (const auto& event : x.stream->read_events())
        if (event.starts_with('"')) {
          const auto count = event == "\"\"" ? 0 : std::stoull(event.substr(4));
          REQUIRE(count >= std::exchange(x.seen, count));
        }
    if (x.stream && !x.stream->is_over() && !(may_leave && random_.below(30) == 0))
      return;
    if (x.stream)
      x.stream->hang_up();
    x.node = running_node();
    x.stream = nodes_.subscribe(x.node, x.actor);
  }

  caucus::rng random_;
  gateway_cluster nodes_;
  std::vector<keyed_caller> callers_;
  std::vector<reconnecting_subscriber> subscribers_;
};

} // namespace

TEST_CASE("keys execute once, and subscribers never go back, while nodes fail") {
  const auto* wanted = std::getenv("CAUCUS_SEEDS");
  uint64_t replays = 0;
  for (uint64_t seed = 1; seed <= (wanted != nullptr ? std::stoull(wanted) : 3); ++seed) {
    CAPTURE(seed);
    gateway_simulation simulation{seed};
    simulation.run();
    replays += simulation.replays;
  }
  CHECK(replays > 10);
}

} // namespace notebooks
