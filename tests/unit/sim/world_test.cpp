#include "apps/sim/history/checker.hpp"
#include "apps/sim/history/json_lines.hpp"
#include "apps/sim/planted.hpp"
#include "apps/sim/shrink.hpp"
#include "tests/support/thinned.hpp"

#include <doctest/doctest.h>

#include <array>
#include <set>
#include <sstream>

using namespace caucus;
using namespace caucus::sim;

namespace {

/// Switches a known bug on as long as it lives.
struct planting {
  explicit planting(plant which) { planted = which; }
  ~planting() { planted = plant::none; }
  planting(const planting&) = delete;
  planting& operator=(const planting&) = delete;
};

options drawn(uint64_t seed) {
  auto out = drawn_options(seed);
  out.events = 2000;
  return out;
}

} // namespace

TEST_SUITE("sim/world") {
  TEST_CASE("a seed does the same again, watched or not, and no other seed does") {
    std::set<uint64_t> hashes;
    for (uint64_t seed = 1; seed <= 50; ++seed) {
      const auto once = run(drawn(seed), {});
      std::ostringstream lines;
      const auto again = run(drawn(seed), {.trace_to = &lines, .keeps_history = true});
      CAPTURE(seed);
      CHECK(once.is_clean());
      CHECK(once.trace_hash == again.trace_hash);
      CHECK(hashes.insert(once.trace_hash).second);
    }
  }

  TEST_CASE("flapping and one-way links never depose a leader that a majority hears") {
    for (int64_t seed = 1; seed <= 120; ++seed) {
      options x;
      x.seed = seed;
      x.nodes = 3 + seed % 5;
      x.lease = seed % 2;
      x.quiesce_ticks = seed % 3;
      x.think_us = seed % 3 == 0 ? 2000 : 300'000;
      x.flap = 1;
      x.fault_every_us = 10'000;
      x.trouble_us = seed % 4 < 2 ? 20'000 : 200'000;
      const auto report = run(x, {});
      CAPTURE(seed);
      CHECK(report.is_clean());
      CHECK(report.counts.messages_dropped > 0);
      CHECK(report.counts.leader_changes == 1);
    }
  }

  TEST_CASE("the canary, which acknowledges before the sync, is always found") {
    const planting bug{plant::canary};
    for (uint64_t seed = 1; seed <= 25; ++seed) {
      CAPTURE(seed);
      if (drawn(seed).nodes > 1) // A lone node acknowledges to nobody.
        CHECK(run(drawn(seed), {}).invariant == "acknowledged is durable");
    }
  }

  TEST_CASE("every planted bug but the rarest is found within 1000 seeds") {
    // The rarest need a few thousand seeds now and then: scripts/plants looks for all.
    const std::set<std::string_view> rare{"S-02", "S-17", "S-32", "S-40", "S-61"};
    for (size_t i = 0; i < plant_table.size(); i += testing::one_in) {
      const auto& row = plant_table[i];
      if (rare.contains(row.name))
        continue;
      const planting bug{row.which};
      const auto is_clean = [&row](uint64_t seed) {
        auto x = drawn_options(seed);
        x.storage = row.storage;
        return run(x, {}).is_clean();
      };
      uint64_t seed = 1;
      while (seed <= 1000 && is_clean(seed))
        ++seed;
      CAPTURE(row.name);
      CHECK(seed <= 1000);
    }
  }

  TEST_CASE("a failing run shrinks to a smaller one that fails alike") {
    const planting bug{plant::canary};
    const auto failed = run(drawn(3), {});
    REQUIRE_FALSE(failed.is_clean());
    const auto smaller = shrink(failed, 100);
    CHECK(smaller.invariant == failed.invariant);
    CHECK(smaller.what.events < failed.what.events);
    CHECK(run(smaller.what, {}).detail == smaller.detail);
  }

  TEST_CASE("seeds that once broke an invariant stay clean") {
    constexpr std::array<uint64_t, 5> kept{
      13723, // The simulator itself split a group again that it had just healed.
      17021, // A deaf leader slept, was woken for nothing and slept again, for ever.
      52850, // Without pre-votes candidates that can't win held up the one that can.
      77769, // The oracle took a peer's progress for that of a later leadership...
      92130, // ...whose term this node had seen before, and lost in a crash.
    };
    for (auto seed : kept) {
      CAPTURE(seed);
      const auto seen = run(drawn_options(seed), {});
      CHECK_MESSAGE(seen.is_clean(), seen.invariant, ": ", seen.detail);
    }
  }

  TEST_CASE("seeds that once broke an invariant on the production log stay clean") {
    constexpr std::array<uint64_t, 5> kept{
      1017, // A batch that a crash cut short while it was written may be there.
      1813, // A directory went back to an image that a start had made not to be.
      2335, // A founder's went back to when it was alone, and it led a term again.
      2832, // A machine had loaded a snapshot that its log then lost in a crash.
      5433, // A change that was just decided needed a damaged and a dead node.
    };
    for (auto seed : kept) {
      CAPTURE(seed);
      auto x = drawn_options(seed);
      x.storage = 1;
      const auto seen = run(x, {});
      CHECK_MESSAGE(seen.is_clean(), seen.invariant, ": ", seen.detail);
    }
  }

  TEST_CASE("liveness: a healed majority that serves nobody is seen") {
    auto x = drawn(3);
    x.liveness = 1;
    CHECK(run(x, {}).is_clean());
    x.clients = 0; // Nobody to be served.
    CHECK(run(x, {}).invariant == "liveness");
  }

  TEST_CASE("linearizability: a history with one answer corrupted is seen") {
    auto seen = run(drawn(5), {.keeps_history = true}).history;
    REQUIRE(history::check(seen).verdict == history::verdict::linearizable);
    for (auto& x : seen)
      if (!x.is_open() && x.what.kind == history::action::kind::add) {
        x.told.value += 1;
        break;
      }
    CHECK(history::check(seen).verdict == history::verdict::not_linearizable);
  }

  TEST_CASE("a history survives as JSON lines, and what is none is refused with its line") {
    const auto seen = run(drawn(7), {.keeps_history = true}).history;
    std::stringstream text;
    history::write(text, seen);
    const auto read = history::read(text);
    REQUIRE(read.ok());
    REQUIRE(read->size() == seen.size());
    for (size_t i = 0; i < seen.size(); ++i) {
      CHECK((*read)[i].what == seen[i].what);
      CHECK((*read)[i].returned == seen[i].returned);
    }
    for (const char* bad :
         {"", "nonsense", R"({"client":1})", R"({"client":1,"op":"pop","object":0,"called":1})",
          R"({"client":1,"op":"get","object":0,"called":5,"returned":1,"value":0})"}) {
      std::istringstream from{bad};
      CHECK_FALSE(history::read(from).ok());
    }
  }
}
