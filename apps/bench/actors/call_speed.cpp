#include "apps/bench/actors/bench_actors.hpp"
#include "apps/bench/harness/local_cluster.hpp"
#include "apps/bench/harness/run_directory.hpp"
#include "apps/bench/measurements.hpp"
#include "caucus/actor.hpp"
#include "transport/http/lone_port.hpp"

#include <fstream>

namespace caucus::bench {

namespace {

constexpr uint64_t calling_actors = 1000;

struct payment {
  int64_t cents = 0;

  static void define(fields<payment>& type) {
    type.name("payment").field<&payment::cents>("cents");
  }
};

/// Its state is as large as a `tally`.
struct payer {
  int64_t cents = 0;
  std::string padding = std::string(87, 'x');

  void pay(call& current) {
    current.post<payment>("service", "/charges", payment{1}).then<&payer::paid>();
  }
  void paid(const payment& answer) {
    cents += answer.cents;
    tally::deliveries.fetch_add(1, std::memory_order_relaxed);
  }

  static void define(kind<payer>& kind) {
    kind.name("payer").field<&payer::cents>("cents").field<&payer::padding>("padding");
    kind.message<&payer::pay>("pay");
    kind.message<&payer::paid>("paid");
  }
};

bool compare_calls(caf::actor_system& system, local_cluster& nodes, const bench_options& options) {
  for (auto& one : nodes.nodes()) {
    require(one.offer_actors(tally_kind, make_tally()));
    require(one.offer_actors<payer>());
  }
  const auto tallies = nodes.nodes().front().actors<tally_actor>(tally_kind);
  const auto payers = nodes.nodes().front().actors<payer>();
  create_actors(system, tallies, 0, calling_actors);
  const question pay = [&](caf::event_based_actor* self, const answer_handler& then) {
    payers[tally_name(random_below(calling_actors))]
      .request<&payer::pay>(self, caf::infinite)
      .then([then] { then({}); }, on_error(self, then));
  };
  const auto transfers = [&](auto duration) {
    return measure_transfers(system, tallies, calling_actors, options, duration);
  };
  const auto calls = [&](auto duration) {
    return measure_until_delivered(system, pay, options, duration);
  };
  return compare({{.name = "transfers", .run = transfers}, {.name = "outside calls", .run = calls}},
                 {{1, 0, 0.5}}, options);
}

} // namespace

bool measure_calls(const bench_options& options) {
  const auto echo = [](const http::exchange_ptr& x) { x->answer({.body = x->asked().body}); };
  const auto service = require(http::lone_port::open({"127.0.0.1", 0}, echo));
  const run_directory directory{options.data, false};
  const auto file = directory.path() + "/destinations.json";
  std::ofstream{file} << R"({"service": {"concurrency": 512, "url": "http://)"
                      << to_string(service.address()) << R"("}})";
  auto with_service = options;
  with_service.node.emplace_back("destinations-file", file);
  return with_local_cluster(with_service, compare_calls);
}

} // namespace caucus::bench
