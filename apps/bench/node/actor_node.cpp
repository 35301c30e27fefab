#include "apps/bench/node/actor_node.hpp"

#include "actors/shards/shard_names.hpp"
#include "apps/bench/actors/bench_actors.hpp"
#include "apps/bench/node/driver_lines.hpp"

#include <caf/scoped_actor.hpp>

#include <thread>

namespace caucus::bench {

namespace {

class actor_node {
public:
  actor_node(caf::actor_system& system, node& started)
    : self_{system}, node_{started}, all_{started.actors<tally_actor>(tally_kind)} {}

  std::string answer_line(const std::string& verb, std::istream& arguments) {
    std::array<uint64_t, 3> numbers{};
    arguments >> numbers[0] >> numbers[1] >> numbers[2];
    if (verb == "create") {
      create_actors(self_->system(), all_, numbers[0], numbers[1]);
      return "created";
    }
    if (verb == "load")
      return load(numbers[0], numbers[1], std::chrono::milliseconds{numbers[2]});
    if (verb == "query")
      return query_absent(numbers[0]);
    if (verb == "snapshot")
      return snapshot();
    if (verb == "serve")
      return serve();
    fail("unknown command {}", verb);
  }

private:
  using steady = std::chrono::steady_clock;
  static inline const uint32_t shards = kind_options{}.shards;

  std::string load(uint64_t actors, uint64_t clients, std::chrono::milliseconds duration) {
    const auto done =
      ask_while(self_->system(), clients, puts(all_, [actors] { return random_below(actors); }),
                [end = steady::now() + duration] { return steady::now() < end; });
    return "loaded " + std::to_string(done);
  }

  std::string query_absent(uint64_t count) {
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
    ask_while(self_->system(), clients, get, [&] { return asked++ < count; });
    return "queried";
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

  std::string snapshot() {
    uint64_t bytes = 0;
    const auto began = steady::now();
    for (uint32_t shard = 0; shard < shards; ++shard) {
      const auto made = ask_replica(shard, take_snapshot{});
      if (made.kind != outcome_kind::committed)
        fail("no snapshot: {}", made.detail);
      bytes += std::stoull(made.detail);
    }
    const std::chrono::nanoseconds took = steady::now() - began;
    return std::format("snapshot {} {}", took.count(), bytes);
  }

  /// A machine refuses the empty query, but only when it has caught up with its leader.
  std::string serve() {
    const auto deadline = steady::now() + std::chrono::minutes{5};
    for (uint32_t shard = 0; shard < shards; ++shard)
      while (ask_replica(shard, query{}).reason != errc::rejected_by_machine) {
        if (steady::now() > deadline)
          fail("shard {} doesn't serve", shard);
        std::this_thread::sleep_for(std::chrono::milliseconds{10});
      }
    return "serving";
  }

  caf::scoped_actor self_;
  node& node_;
  named_actors<tally_actor> all_;
};

} // namespace

void serve_actors(caf::actor_system& system, node& started) {
  require(started.offer_actors(tally_kind, make_tally()));
  actor_node served{system, started};
  obey(std::bind_front(&actor_node::answer_line, &served));
}

} // namespace caucus::bench
