// Timers, pauses and floods in one machine.

#include "actors/modules/effects/commands.hpp"
#include "actors/modules/keys/commands.hpp"
#include "actors/modules/timers/commands.hpp"
#include "actors/replicated/machine/snapshot_sections.hpp"
#include "tests/support/faulty_wallet.hpp"
#include "tests/unit/containment/contained_machine.hpp"
#include "tests/unit/named/golden_file.hpp"

namespace notebooks {

using namespace std::chrono_literals;
using doctest::Contains;

namespace {

constexpr auto only_shard = "book/@0-of-1";

uint64_t start_timer(contained_machine& x, const string& actor, uint64_t seconds,
                     const string& word) {
  return *answer_of<uint64_t>(
    *x.command(actor, later_atom_v, static_cast<uint32_t>(seconds), word));
}

} // namespace

TEST_CASE("timers in files come once and in order, through cancellations, erasures and restarts") {
  contained_machine x{only_shard, 8192};
  rng random{1};
  std::map<std::pair<int64_t, uint64_t>, std::pair<string, string>> pending; // The model.
  std::map<string, string> texts;
  for (int step = 0; step < 3000; ++step) {
    const auto actor = "a" + std::to_string(random.below(12));
    const auto choice = step < 50 ? 0 : random.below(100);
    if (step == 50) // The earlier timers move into the table.
      x.record_layout();
    if (choice < 70) {
      const auto seconds = random.below(500);
      const auto word = std::to_string(step) + " ";
      const auto id = start_timer(x, actor, seconds, word);
      pending[{x.now.wall_ns + static_cast<int64_t>(seconds) * 1'000'000'000, id}] = {actor, word};
    } else if (choice < 90 && !pending.empty()) {
      const auto chosen =
        std::next(pending.begin(), static_cast<ptrdiff_t>(random.below(pending.size())));
      const auto canceller = choice < 85 ? chosen->second.first : actor;
      REQUIRE(x.command(canceller, cancel_atom_v, chosen->first.second).ok());
      if (canceller == chosen->second.first)
        pending.erase(chosen);
    } else if (choice == 90) {
      REQUIRE(x.command(actor, erase_atom_v).ok());
      std::erase_if(pending, [&](const auto& timer) { return timer.second.first == actor; });
      texts[actor].clear();
    } else if (choice == 91) {
      x.restart();
    } else {
      x.pass(5s);
      for (; !pending.empty() && pending.begin()->first.first <= x.now.wall_ns;
           pending.erase(pending.begin()))
        texts[pending.begin()->second.first] += pending.begin()->second.second;
      REQUIRE(x.read(actor) == texts[actor]);
      REQUIRE(x.gauge().timers == pending.size());
      REQUIRE((pending.empty() || x.read_agenda().next_ns <= pending.begin()->first.first));
    }
  }
  CHECK(x.gauge().file_bytes > 0);
  CHECK(x.gauge().memory_bytes < 8192);
}

TEST_CASE("a snapshot with a timer of many megabytes can be loaded") {
  contained_machine x{"ledger"};
  x.record_layout();
  start_timer(x, "", 1, string(size_t{9} << 20, 'x'));
  x.restart();
  x.pass(1s);
  CHECK(x.read("").size() == size_t{9} << 20);
}

TEST_CASE("an actor that multiplies messages is paused beyond two million, and loses none") {
  contained_machine x{only_shard, uint64_t{1} << 31};
  x.record_layout();
  const auto fan_out = [&](uint32_t count) {
    x.receive("book:ann", flood_atom_v, string{"g"}, count, string{});
  };
  fan_out(2500);
  x.resolve_all();
  for (int i = 0; i < 200; ++i)
    fan_out(10'000);
  fan_out(1);
  CHECK(x.gauge().paused_actors == 0);
  fan_out(2);
  fan_out(2);
  CHECK(x.gauge().paused_names() == std::vector<string>{"book/ann"});
  CHECK(x.gauge().undelivered == 2'002'503);
  CHECK(x.inspection("ann").c_str() == Contains{R"("parked":1)"});
}

TEST_CASE("an actor whose timers multiply is paused at about a million") {
  const auto table = wallets::make_wallet().table();
  contained_machine x{only_shard, uint64_t{1} << 31, table};
  REQUIRE(x.apply(contained_machine::layout_command(table)).ok());
  x.receive("book:ann", wallets::act_atom_v, string{"sprout"}, string{});
  for (int round = 0; round < 300; ++round)
    for (const auto& command : x.read_agenda().commands)
      REQUIRE(x.apply(shared_bytes::copy_of(command)).ok());
  CHECK(x.gauge().paused_names() == std::vector<string>{"book/ann"});
  CHECK(x.gauge().timers > 1'000'000);
  CHECK(x.gauge().timers < 1'100'000);
}

TEST_CASE("a paused actor gets its messages and timers in order once it is resumed") {
  for (const auto& [group, ann] :
       {std::pair<string, string>{only_shard, "book:ann"}, {"ledger", "ledger"}}) {
    contained_machine x{group};
    CHECK(says(x.order(actor_action::pause, "ann"), "hasn't recorded its program"));
    x.record_layout();
    start_timer(x, "ann", 1, "b");
    const auto cancelled = start_timer(x, "ann", 1, "cancelled");
    REQUIRE(x.order(actor_action::pause, "ann").ok());
    CHECK(says(x.command("ann", note_atom_v, string{"x"}), "an operator has paused it"));
    CHECK(x.command("bob", note_atom_v, string{"x"}).ok() == (group == only_shard));
    x.receive(ann, note_atom_v, string{"a"});
    x.receive(ann, cancel_atom_v, cancelled);
    x.pass(2s);
    x.restart();
    CHECK(x.read("ann").empty());
    CHECK(x.gauge().paused_actors == 1);
    CHECK(x.inspection("ann").c_str() == Contains{R"("parked":4)"});
    REQUIRE(x.order(actor_action::resume, "ann").ok());
    CHECK(says(x.command("ann", note_atom_v, string{"x"}), "try again later"));
    x.receive(ann, note_atom_v, string{"c"});
    x.pass(0s);
    x.receive(ann, note_atom_v, string{"d"});
    CHECK(x.read("ann") == "abcd");
    CHECK(x.gauge().paused_actors == 0);
  }
}

TEST_CASE("erasing an actor discards its timers and what was parked before, and keeps it paused") {
  contained_machine x{only_shard};
  x.record_layout();
  x.receive("book:ann", note_atom_v, string{"old"});
  start_timer(x, "ann", 1, "timer");
  start_timer(x, "anna", 1, "timer");
  REQUIRE(x.order(actor_action::pause, "ann").ok());
  x.receive("book:ann", note_atom_v, string{"parked"});
  REQUIRE(x.order(actor_action::erase, "ann").ok());
  x.receive("book:ann", note_atom_v, string{"new"});
  x.pass(2s);
  CHECK(x.inspection("ann").c_str() == Contains{R"("exists":false)"});
  REQUIRE(x.order(actor_action::resume, "ann").ok());
  x.pass(0s);
  CHECK(x.read("ann") == "new");
  CHECK(x.read("anna") == "timer");
}

TEST_CASE("a flood holds up its sender alone, whose messages keep their order") {
  contained_machine from{only_shard};
  contained_machine to{"other/@0-of-1"};
  from.record_layout();
  for (const auto* word : {"a", "b", "c"})
    from.receive("book:ann", flood_atom_v, string{"other:bob"}, uint32_t{4000}, string{word});
  from.resolve_all();
  from.restart();
  CHECK(
    says(from.command("ann", tell_atom_v, string{"other:bob"}, string{"x"}), "too many messages"));
  CHECK(from.inspection("ann").c_str() == Contains{R"("count":12000)"});
  REQUIRE(from.command("abe", tell_atom_v, string{"other:amy"}, string{"hello"}).ok());
  CHECK(from.outgoing().batches.size() == 1); // The lane waits for the sender's earlier messages.
  while (to.read("amy").empty())
    for (const auto& batch : from.outgoing().batches)
      REQUIRE(from.settle(batch, to.take(batch)).ok());
  CHECK(to.read("bob").size() < 4000);
  from.deliver_to(to);
  CHECK(to.read("bob") == string(4000, 'a') + string(4000, 'b') + string(4000, 'c'));
  CHECK(from.command("ann", tell_atom_v, string{"other:bob"}, string{"x"}).ok());
}

TEST_CASE("expired idempotency keys go without another command that has a key") {
  contained_machine x{only_shard};
  x.record_layout();
  REQUIRE(x.apply(x.keyed("job", 1000, "ann", note_atom_v, string(100'000, 'x'))).ok());
  REQUIRE(x.command("ann", erase_atom_v).ok());
  CHECK(x.snapshot().size() > 100'000);
  x.pass(11s);
  CHECK(x.snapshot().size() < 10'000);
  CHECK(x.read_agenda().next_ns == messaging::never_ns);
}

TEST_CASE("an actor above half of the limit for a state is counted, also after a restart") {
  contained_machine x{only_shard};
  REQUIRE(x.command("ann", note_atom_v, string(actor_state_bytes_max / 2, 'x')).ok());
  CHECK(x.gauge().large_actors == 1);
  x.restart();
  CHECK(x.gauge().large_actors == 1);
  REQUIRE(x.command("ann", erase_atom_v).ok());
  CHECK(x.gauge().large_actors == 0);
}

TEST_CASE("the commands and snapshots of feature level 12 keep their bytes") {
  for (const auto& [group, file] : {std::pair<string, string>{only_shard, "shard_with_layout_1"},
                                    {"ledger", "group_with_layout_1"}}) {
    contained_machine x{group};
    const string ann = group == only_shard ? "ann" : "";
    const auto table = make_notebook().table();
    auto record = upgrades::successor({}, upgrades::schema_of(table));
    // The real set depends on this program's other tests.
    record.program.sent = {handlers::hash_of("note(text)")};
    record.program.types = upgrades::types_used_by(table);
    testing::memory_sink log;
    for (const auto& command :
         {encode_own(commands::record_layout,
                     std::pair{record, messaging::encode(upgrades::layout_of(table))}),
          x.request("ann", later_atom_v, uint32_t{0}, string{"a"}),
          x.request("ann", later_atom_v, uint32_t{60}, string{"b"}),
          x.request("ann", tell_atom_v, string{"book:bob"}, string{"c"}),
          encode_own(commands::control_actor, actor_control{actor_action::pause, ann}),
          encode_own(commands::fire_timer, messaging::timer_id{ann, 1}),
          encode_own(commands::unpark, ann),
          encode_own(commands::abandon, abandoned_effects{{9}, "gone"}),
          encode_own(commands::expire_keys, std::tuple{})}) {
      const auto section = encode_section(command.view());
      REQUIRE(log.write(std::as_bytes(std::span{section})).ok());
      REQUIRE(x.apply(command).ok());
    }
    CHECK(golden(file + ".commands", log.bytes) == log.bytes);
    const auto snapshot = golden(file + ".snapshot", x.snapshot());
    CHECK(snapshot == x.snapshot());

    contained_machine read{group};
    REQUIRE(read.restore(snapshot).ok());
    REQUIRE(read.order(actor_action::resume, "ann").ok());
    read.pass(61s);
    CHECK(read.read("ann") == "ab#sent=1");
    for (size_t size = 0; size < snapshot.size(); ++size)
      CHECK_FALSE(
        read.restore({snapshot.begin(), snapshot.begin() + static_cast<ptrdiff_t>(size)}).ok());
  }
}

} // namespace notebooks
