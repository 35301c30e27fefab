#include "actors/upgrades/upgrade_rule.hpp"
#include "actors/upgrades/version_file.hpp"
#include "testing/disk/memory_directory.hpp"
#include "tests/support/shop.hpp"

#include <doctest/doctest.h>

namespace caucus::upgrades {

TEST_SUITE_BEGIN("upgrades/rules");

namespace {

const program_schema one{1, {10, 11}, {}, {{"state", 1}, {"item", 1}}};
const program_schema two{2, {10, 11, 12}, {7}, {{"state", 2}, {"item", 1}, {"note", 1}}};
const auto first_record = successor({}, one);

bool has_words(const std::string& text, std::string_view words) {
  return text.find(words) != std::string::npos;
}

upgrade_verdict decide(const version_record& agreed,
                       const std::vector<const program_schema*>& programs,
                       bool is_deferred = false) {
  std::vector<node_program> nodes;
  nodes.reserve(programs.size());
  for (const auto* program : programs)
    nodes.push_back({nodes.size() + 1, program, program != nullptr});
  return decide_upgrade(agreed, nodes, is_deferred);
}

} // namespace

TEST_CASE("a schema has the versions of the state, the arguments and the results") {
  const auto schema = schema_of(shops::make_second().table());
  CHECK(schema.version == 2);
  CHECK(schema.handlers.size() == 7);
  CHECK(schema.types == type_versions{{"bill", 2}, {"item", 2}, {"shop", 2}});
  CHECK(schema.sent.contains(handlers::hash_of("order(item)")));
  CHECK(schema_of(shops::make_first().version(5).table()).version == 5);
  CHECK(schema_of(shops::make_second().version(1).table()).version == 2);
}

TEST_CASE("groups switch only when all nodes run the same new program") {
  CHECK(decide(first_record, {&one, &one, &one}).obstacle.empty());
  CHECK_FALSE(decide(first_record, {&one, &one, &one}).next);
  const auto mixed = decide(first_record, {&two, &one, &two});
  CHECK(mixed.obstacle == "node 2 still runs the old program");
  CHECK((mixed.has_older_node && mixed.is_certain && !mixed.next));
  const auto away = decide(first_record, {&two, &two, nullptr});
  CHECK((has_words(away.obstacle, "node 3 is silent") && !away.is_certain && !away.next));
  CHECK(decide(first_record, {&two, &two, &two}).next == successor(first_record, two));
  auto three = two;
  three.version = 3;
  CHECK(has_words(decide(first_record, {&two, &three}).obstacle, "different new programs"));
}

TEST_CASE("a deferred switch waits, and no switch overrides an old or a silent node") {
  CHECK(has_words(decide(first_record, {&two, &two}, true).obstacle, "defer-upgrades"));
  CHECK(decide(first_record, {&two, &two}).next);
  CHECK_FALSE(decide(first_record, {&two, &one}).next);
  CHECK_FALSE(decide(first_record, {&two, nullptr}).next);
}

TEST_CASE("the first record is what all programs can do, and waits for all nodes") {
  CHECK(decide({}, {&two, &one}, true).next == first_record);
  CHECK_FALSE(decide({}, {&two, nullptr}).next);
}

TEST_CASE("an older program is told from one that has removed a message") {
  CHECK(has_words(why_older(one, successor(first_record, two)), "has version 1"));
  auto newer_type = one;
  newer_type.types["item"] = 2;
  CHECK(has_words(why_older(one, successor(first_record, newer_type)), "the type 'item'"));
  auto newer_message = one;
  newer_message.handlers.insert(12);
  const auto record = successor(first_record, newer_message);
  CHECK(has_words(why_older(one, record), "lacks a message"));
  auto without_old_message = newer_message;
  without_old_message.handlers.erase(10);
  CHECK(why_older(without_old_message, record).empty());
  auto on_purpose = one;
  on_purpose.version = 2;
  CHECK(why_older(on_purpose, record).empty());
}

TEST_CASE("nodes that merge their records agree, and never on a lower version") {
  const std::vector records{first_record, successor(first_record, two), successor({}, two),
                            version_record{9, one}};
  for (const auto& a : records)
    for (const auto& b : records) {
      const auto merged = merge(a, b);
      CHECK(merged == merge(b, a));
      CHECK(merged.program.version == std::max(a.program.version, b.program.version));
      CHECK((merged == a || supersedes(merged, a)));
      CHECK_FALSE(supersedes(a, merged));
    }
}

TEST_CASE("the file of versions refuses an old program, unless it is damaged or foreign") {
  testing::memory_disk disk;
  const auto directory = *disk.open();
  program_registry written{{}};
  written.adopt("shop", successor({}, schema_of(shops::make_second().table())));
  REQUIRE(save_versions(*directory, 77, written).ok());
  const auto is_refused = [&](uint64_t founding, bool is_readable) {
    program_registry read{{}};
    CHECK(load_versions(*directory, founding, read).ok() == is_readable);
    return !read.enter("shop", shops::make_first().table());
  };
  CHECK(is_refused(77, true));
  CHECK_FALSE(is_refused(78, true));
  REQUIRE((*directory->open(version_file_name))->write_at(20, std::as_bytes(std::span{"x"})).ok());
  CHECK_FALSE(is_refused(77, false));
}

TEST_SUITE_END();

} // namespace caucus::upgrades
