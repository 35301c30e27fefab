#include "apps/bench/actors/call_speed.hpp"

#include "apps/bench/actors/bench_actors.hpp"
#include "apps/bench/harness/local_cluster.hpp"
#include "apps/bench/harness/run_directory.hpp"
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

result<bool> compare_calls(const bench_options& options, caf::actor_system& system,
                           local_cluster& nodes) {
  for (auto& one : nodes.nodes())
    if (!one.offer_actors(tally_kind, make_tally()) || !one.offer_actors<payer>())
      return error{errc::invalid_option, "the nodes can't offer named actors with these options"};
  const auto tallies = nodes.nodes().front().actors<tally_actor>(tally_kind);
  const auto payers = nodes.nodes().front().actors<payer>();
  if (const auto created = create_actors(system, tallies, 0, calling_actors); !created)
    return created.reason();
  const question pay = [&](caf::event_based_actor* self, const answer_handler& then) {
    payers[tally_name(random_below(calling_actors))]
      .request<&payer::pay>(self, caf::infinite)
      .then([then] { then({}); }, on_error(self, then));
  };
  std::vector<way> ways{{.name = "transfers",
                         .run =
                           [&](auto duration) {
                             return measure_transfers(system, tallies, calling_actors, options,
                                                      duration);
                           }},
                        {.name = "outside calls", .run = [&](auto duration) {
                           return measure_until_delivered(system, pay, options, duration);
                         }}};
  if (const auto measured = measure_in_turns(ways, options); !measured)
    return measured.reason();
  return report(ways, {{1, 0, 0.5}}, options);
}

} // namespace

result<bool> measure_calls(const bench_options& options) {
  const auto service = http::lone_port::open(
    {"127.0.0.1", 0}, [](const http::exchange_ptr& x) { x->answer({.body = x->asked().body}); });
  const auto directory = service ? run_directory::make(options.data, false) : service.reason();
  if (!directory)
    return directory.reason();
  const auto file = directory->path() + "/destinations.json";
  std::ofstream{file} << R"({"service": {"concurrency": 512, "url": "http://)"
                      << to_string(service->address()) << R"("}})";
  auto with_service = options;
  with_service.node.emplace_back("destinations-file", file);
  return with_local_cluster(with_service, std::bind_front(compare_calls, options));
}

} // namespace caucus::bench
