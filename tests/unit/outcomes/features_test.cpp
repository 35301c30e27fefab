#include "actors/modules/keys/commands.hpp"
#include "actors/modules/maintenance/commands.hpp"
#include "tests/unit/outcomes/feature_mix.hpp"

namespace outcomes_test {

namespace {

constexpr uint64_t mix_seeds = 6;
constexpr int mix_steps = 1500;

void check_that_all_has_happened(const std::set<own_command>& commands_run) {
  for (const auto id : {commands::keyed,          commands::named,          commands::expire_keys,
                        commands::fire_timer,     commands::deliver,        commands::settle,
                        commands::resolve,        commands::hold,           commands::step_calls,
                        commands::dead_letters,   commands::control_actor,  commands::unpark,
                        commands::arrived,        commands::found,          commands::due,
                        commands::abandon,        commands::refill_indexes, commands::maintain,
                        commands::configure_feed, commands::import_actors}) {
    CAPTURE(static_cast<int>(id));
    CHECK(commands_run.contains(id));
  }
  for (const std::string word : {"timer", "named timer", "period", "message", "question", "answer",
                                 "error", "receipt", "failure", "gone"}) {
    CAPTURE(word);
    CHECK(desk::heard.contains(word));
  }
}

} // namespace

TEST_CASE("a follower that only copies has the leader's digest and snapshot, with all features") {
  std::set<own_command> commands_run;
  desk::heard.clear();
  for (uint64_t seed = 1; seed <= mix_seeds; ++seed) {
    CAPTURE(seed);
    rng faults{~seed};
    feature_mix mix{seed, seed % 2 == 0 ? size_t{200} : size_t{1} << 20};
    auto& shard = mix.shard;
    for (int step = 1; step <= mix_steps; ++step) {
      CAPTURE(step);
      mix.take_step();
      if (step % 25 == 0)
        REQUIRE(shard.follower->is_like(*shard.own));
      if (faults.chance(1))
        shard.follower->restart_from(*shard.follower);
      if (faults.chance(1))
        shard.change_leader();
    }
    commands_run.merge(mix.commands_run);

    const auto heard = desk::heard;
    shard_replica replayed{"desk", program_of<desk>()};
    for (const auto& entry : shard.log)
      replayed.take(entry, true);
    CHECK(replayed.is_like(*shard.own));
    CHECK(desk::heard == heard);
  }
  check_that_all_has_happened(commands_run);
}

TEST_CASE("a draft that is made anew behaves like one that has gone on") {
  for (uint64_t seed = 1; seed <= mix_seeds; ++seed) {
    CAPTURE(seed);
    rng drops{~seed};
    feature_mix lasting{seed};
    feature_mix renewed{seed};
    for (int step = 1; step <= mix_steps; ++step) {
      CAPTURE(step);
      const bool is_dropped = drops.chance(seed * seed);
      for (auto* mix : {&lasting, &renewed}) {
        mix->take_step();
        if (is_dropped)
          mix->commit_all();
      }
      REQUIRE(std::exchange(lasting.replies, {}) == std::exchange(renewed.replies, {}));
      REQUIRE(lasting.shard.own->machine->digest() == renewed.shard.own->machine->digest());
      if (step % 25 == 0)
        REQUIRE(lasting.shard.own->is_like(*renewed.shard.own));
      if (is_dropped)
        renewed.shard.leader->drop_draft();
    }
  }
}

TEST_CASE("one sender's backlog arrives once and in order, while the leader keeps changing") {
  constexpr int32_t messages = 3000; // Enough for a queue of its own.
  feature_mix mix{1};
  auto& shard = mix.shard;
  shard.execute(call_for<&desk::flood>("sender", 1));
  mix.relay();
  mix.commit_all();
  shard.execute(call_for<&desk::flood>("sender", messages - 1));
  for (int round = 0; round < 20; ++round) {
    REQUIRE(shard.follower->is_like(*shard.own));
    if (round % 3 == 2)
      shard.follower->restart_from(*shard.own);
    shard.change_leader();
    mix.relay();
    mix.commit_all();
  }
  CHECK(shard.follower->read<&desk::read_color>("counter") == messages);
  const auto left =
    shard.follower->ask<messaging::outgoing_page>(commands::outgoing, messaging::outgoing_query{});
  CHECK(left.batches.empty());
}

} // namespace outcomes_test
