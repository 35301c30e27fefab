#include "apps/bench/node/actor_node.hpp"

#include "actors/shards/shard_names.hpp"
#include "apps/bench/actors/bench_actors.hpp"

#include <caf/scoped_actor.hpp>

#include <iostream>
#include <sstream>
#include <thread>

namespace caucus::bench {

namespace {

class actor_node {
public:
  actor_node(caf::actor_system& system, node& started)
    : self_{system}, node_{started}, all_{started.actors<tally_actor>(tally_kind)} {}

  result<std::string> obey(const std::string& line) {
    std::istringstream words{line};
    std::string verb;
    std::array<uint64_t, 3> numbers{};
    words >> verb >> numbers[0] >> numbers[1] >> numbers[2];
    if (verb == "create") {
      const auto created = create_actors(self_->system(), all_, numbers[0], numbers[1]);
      return created ? result<std::string>{"created"} : created.reason();
    }
    if (verb == "load")
      return load(numbers[0], numbers[1], std::chrono::milliseconds{numbers[2]});
    if (verb == "query")
      return query_absent(numbers[0]);
    if (verb == "snapshot")
      return snapshot();
    return verb == "serve" ? serve() : error{errc::invalid_argument, "unknown command " + verb};
  }

private:
  using steady = std::chrono::steady_clock;
  static inline const uint32_t shards = kind_options{}.shards;

  result<std::string> load(uint64_t actors, uint64_t clients, std::chrono::milliseconds duration) {
    const auto done =
      ask_while(self_->system(), clients, puts(all_, [actors] { return random_below(actors); }),
                [end = steady::now() + duration] { return steady::now() < end; });
    return done ? result<std::string>{"loaded " + std::to_string(*done)} : done.reason();
  }

  result<std::string> query_absent(uint64_t count) {
    constexpr uint64_t clients = 1000;
    std::atomic<uint64_t> asked{0};
    const question get = [&](caf::event_based_actor* self, const answer_handler& then) {
      self
        ->request(all_["absent-" + std::to_string(random_below(UINT64_MAX))], caf::infinite,
                  caf::get_atom{})
        .then(
          [then](int64_t x) { then(x == 0 ? "" : "an actor that was never changed has a state"); },
          on_error(self, then));
    };
    const auto done = ask_while(self_->system(), clients, get, [&] { return asked++ < count; });
    return done ? result<std::string>{"queried"} : done.reason();
  }

  /// Of this node's own replica.
  template <class Request>
  outcome ask_replica(uint32_t shard, Request what) {
    outcome answer{.kind = outcome_kind::not_executed, .reason = errc::no_such_group};
    if (const auto replica = node_.group(shard_name(tally_kind, {shard, shards})))
      self_->request(*replica, caf::infinite, std::move(what))
        .receive([&](outcome& x) { answer = std::move(x); }, [](const caf::error&) {});
    return answer;
  }

  result<std::string> snapshot() {
    uint64_t bytes = 0;
    const auto began = steady::now();
    for (uint32_t shard = 0; shard < shards; ++shard) {
      const auto made = ask_replica(shard, take_snapshot{});
      if (made.kind != outcome_kind::committed)
        return error{made.reason, "no snapshot: " + made.detail};
      bytes += std::stoull(made.detail);
    }
    const std::chrono::nanoseconds took = steady::now() - began;
    return "snapshot " + std::to_string(took.count()) + " " + std::to_string(bytes);
  }

  /// A machine refuses the empty query, but only when it has caught up with its leader.
  result<std::string> serve() {
    const auto deadline = steady::now() + std::chrono::minutes{5};
    for (uint32_t shard = 0; shard < shards; ++shard)
      while (ask_replica(shard, query{}).reason != errc::rejected_by_machine) {
        if (steady::now() > deadline)
          return error{errc::timeout, "shard " + std::to_string(shard) + " doesn't serve"};
        std::this_thread::sleep_for(std::chrono::milliseconds{10});
      }
    return std::string{"serving"};
  }

  caf::scoped_actor self_;
  node& node_;
  named_actors<tally_actor> all_;
};

} // namespace

result<void> serve_actors(caf::actor_system& system, node& started) {
  if (auto offered = started.offer_actors(tally_kind, make_tally()); !offered)
    return offered;
  actor_node served{system, started};
  std::cout << "ready" << std::endl;
  for (std::string line; std::getline(std::cin, line);) {
    const auto answer = served.obey(line);
    std::cout << (answer ? *answer : "failed " + answer.reason().what) << std::endl;
  }
  return {};
}

} // namespace caucus::bench
