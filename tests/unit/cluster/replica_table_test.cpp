#include "actors/reports/replica_table.hpp"

#include "base/rng.hpp"

#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

using terms_by_group = std::map<std::string, uint64_t>;

/// Keeps a copy of a table, as a peer does.
struct replica_table_reader {
  static constexpr size_t page_bytes = 4096;

  replica_table::position position;
  terms_by_group terms;
  int epochs = 0;

  /// Returns whether more pages follow.
  bool read_page(const replica_table& table) {
    const auto page = table.read(position, page_bytes);
    if (page.reached.epoch != position.epoch) {
      terms.clear();
      ++epochs;
    }
    position = page.reached;
    for (const auto& [group, facts] : page.rows)
      if (facts)
        terms[group] = facts->term;
      else
        terms.erase(group);
    return page.has_more;
  }

  void catch_up(const replica_table& table) {
    for (bool has_more = true; has_more;)
      has_more = read_page(table);
  }
};

} // namespace

TEST_CASE("replica table: a reader gets only the rows that have changed, in bounded pages") {
  replica_table table;
  for (int i = 0; i < 100; ++i)
    table.set(std::to_string(i), {.term = 1});
  replica_table::changes page{.has_more = true};
  size_t rows = 0;
  while (page.has_more) {
    page = table.read(page.reached, 1000);
    CHECK(page.rows.size() < 20);
    rows += page.rows.size();
  }
  CHECK(rows == 100);
  table.set("7", {.term = 1});
  CHECK(table.read(page.reached, 1000).rows.empty());
  table.erase("7");
  CHECK(table.read(page.reached, 1000).rows == decltype(page.rows){{"7", std::nullopt}});
}

TEST_CASE("replica table: during a long drain, only a reader that falls behind starts over") {
  constexpr size_t drained = 3 * replica_table::erased_max;
  replica_table table;
  table.set("stays", {.term = 1});
  for (size_t i = 0; i < drained; ++i)
    table.set(std::to_string(i), {.term = 1});
  replica_table_reader steady;
  replica_table_reader behind;
  behind.catch_up(table);
  for (size_t i = 0; i < drained; ++i) {
    steady.catch_up(table);
    table.erase(std::to_string(i));
  }
  replica_table_reader late;
  for (auto* reader : {&behind, &late, &steady}) {
    reader->catch_up(table);
    CHECK(reader->terms == terms_by_group{{"stays", 1}});
  }
  CHECK(steady.epochs == 1);
  CHECK(late.epochs == 1);
  CHECK(behind.epochs == 2);
  CHECK(table.read({}, SIZE_MAX).rows.size() == 1 + replica_table::erased_max);
}

TEST_CASE("replica table: a reader starts over at the limit of erased rows, and not before") {
  for (const auto erased : {replica_table::erased_max, replica_table::erased_max + 1}) {
    replica_table table;
    for (size_t i = 0; i < erased; ++i)
      table.set(std::to_string(i), {.term = 1});
    replica_table_reader reader;
    reader.catch_up(table);
    for (size_t i = 0; i < erased; ++i)
      table.erase(std::to_string(i));
    reader.catch_up(table);
    CHECK(reader.terms.empty());
    CHECK(reader.epochs == (erased > replica_table::erased_max ? 2 : 1));
  }
}

TEST_CASE("replica table: a reader starts over after the node has restarted") {
  replica_table_reader reader;
  for (const uint64_t boot : {1U, 2U, 3U}) {
    replica_table table;
    table.set_first_epoch(rng::mix(boot));
    table.set(std::to_string(boot), {.term = boot});
    reader.catch_up(table);
    CHECK(reader.terms == terms_by_group{{std::to_string(boot), boot}});
  }
}

TEST_CASE("replica table: readers of any speed end with the table's rows") {
  constexpr uint64_t groups = 4 * replica_table::erased_max;
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    CAPTURE(seed);
    rng random{seed};
    replica_table table;
    terms_by_group expected;
    std::map<uint64_t, replica_table_reader> readers_by_period{
      {5, {}}, {50, {}}, {500, {}}, {20'000, {}}};
    for (uint64_t term = 1; term <= 5 * groups; ++term) {
      const auto group = std::to_string(random.below(groups));
      if (random.chance(50)) {
        table.set(group, {.term = term});
        expected[group] = term;
      } else {
        table.erase(group);
        expected.erase(group);
      }
      for (auto& [period, reader] : readers_by_period)
        if (random.below(period) == 0)
          reader.read_page(table);
    }
    for (auto& [period, reader] : readers_by_period) {
      reader.catch_up(table);
      CHECK(reader.terms == expected);
    }
    CHECK(readers_by_period.at(5).epochs == 1);
    CHECK(readers_by_period.at(500).epochs > 1);
  }
}

} // namespace caucus::testing
