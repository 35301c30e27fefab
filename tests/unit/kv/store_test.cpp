// Tests transactions and leases. The expected results are those of etcd.

#include "apps/kv/store/store.hpp"

#include <doctest/doctest.h>

using namespace kv;

namespace {

constexpr command_time now{1000, 1};

operation put_of(std::string key, std::string value = "x") {
  operation op;
  op.kind = operation::kind::put;
  op.put.key = std::move(key);
  op.put.value = std::move(value);
  return op;
}

operation erase_of(std::string key, std::string range_end = "") {
  operation op;
  op.kind = operation::kind::erase;
  op.erase.key = std::move(key);
  op.erase.range_end = std::move(range_end);
  return op;
}

operation range_of(std::string key, int64_t revision = 0) {
  operation op;
  op.kind = operation::kind::range;
  op.range.key = std::move(key);
  op.range.revision = revision;
  return op;
}

operation nested(transaction inner) {
  operation op;
  op.kind = operation::kind::transaction;
  op.transaction = std::move(inner);
  return op;
}

// A missing key has version 0.
condition is_new(std::string key) { return {.key = std::move(key)}; }

store_error error_of(std::vector<operation> success) {
  store db;
  return db.run(now, {{}, std::move(success), {}}).error;
}

} // namespace

TEST_CASE("a transaction is one revision, and its reads see the writes before them") {
  store db;
  db.put(now, {.key = "a", .value = "1"});
  auto answer = db.run(now, {{},
                             {range_of("b"), put_of("b"), range_of("b"), erase_of("a"),
                              range_of("a"), range_of("a", 2)},
                             {}});
  REQUIRE(answer.error == store_error::none);
  CHECK(answer.has_succeeded);
  REQUIRE(answer.answers.size() == 6);
  CHECK(answer.answers[0].range.count == 0);
  CHECK(answer.answers[0].range.revision == 2);
  CHECK(answer.answers[1].put.revision == 3);
  CHECK(answer.answers[2].range.count == 1);
  CHECK(answer.answers[3].erase.count == 1);
  CHECK(answer.answers[4].range.count == 0);
  CHECK(answer.answers[5].range.count == 1); // Reads the revision before the transaction.
  CHECK(db.keys().revision() == 3);
}

TEST_CASE("all conditions see the store as it was before the transaction") {
  store db;
  const transaction inner{{is_new("a")}, {put_of("b", "new")}, {put_of("b", "old")}};
  const auto answer = db.run(now, {{is_new("a")}, {put_of("a"), nested(inner)}, {}});
  REQUIRE(answer.answers.size() == 2);
  CHECK(answer.answers[1].transaction.has_succeeded);
  CHECK(db.keys().find("b")->value == "new");
}

TEST_CASE("a condition on a range holds for each of its keys, and on none as if it were zeros") {
  store db;
  const auto holds = [&](const condition& compare) {
    return db.run(now, {{compare}, {}, {}}).has_succeeded;
  };
  const condition all_once{.key = "a", .range_end = "z", .number = 1};
  CHECK_FALSE(holds(all_once));
  CHECK(holds({.key = "a", .range_end = "z"}));
  db.put(now, {.key = "a", .value = "1"});
  db.put(now, {.key = "b", .value = "2"});
  CHECK(holds(all_once));
  db.put(now, {.key = "b", .value = "2"});
  CHECK_FALSE(holds(all_once));
  // Every comparison with the value of a missing key fails.
  CHECK_FALSE(holds(
    {.key = "c", .result = comparison::not_equal, .target = compare_target::value, .value = "x"}));
  CHECK(holds(
    {.key = "a", .result = comparison::less, .target = compare_target::value, .value = "\xff"}));
}

TEST_CASE("a key is put once in a transaction, and not deleted as well") {
  CHECK(error_of({put_of("a"), put_of("b")}) == store_error::none);
  CHECK(error_of({put_of("a"), put_of("a")}) == store_error::duplicate_key);
  CHECK(error_of({put_of("b"), erase_of("a", "c")}) == store_error::duplicate_key);
  CHECK(error_of({put_of("b"), erase_of("a", std::string(1, '\0'))}) == store_error::duplicate_key);
  CHECK(error_of({erase_of("a", "c"), erase_of("b")}) == store_error::none);
  CHECK(error_of({put_of("c"), erase_of("a", "c")}) == store_error::none);
  CHECK(error_of({put_of("a"), nested({{}, {put_of("a")}, {}})}) == store_error::duplicate_key);
  CHECK(error_of({nested({{}, {put_of("a")}, {}}), nested({{}, {}, {put_of("a")}})})
        == store_error::duplicate_key);
  // Only one of the branches runs.
  CHECK(error_of({nested({{}, {put_of("a")}, {put_of("a")}})}) == store_error::none);
}

TEST_CASE("a transaction has at most 128 operations, nested ones what is left") {
  const auto puts = [](int count) {
    std::vector<operation> operations(static_cast<size_t>(count));
    for (int i = 0; i < count; ++i)
      operations[static_cast<size_t>(i)] = put_of(std::to_string(i));
    return operations;
  };
  CHECK(error_of(puts(128)) == store_error::none);
  CHECK(error_of(puts(129)) == store_error::too_many_operations);
  CHECK(error_of({nested({{}, puts(127), {}})}) == store_error::none);
  CHECK(error_of({nested({{}, puts(128), {}})}) == store_error::too_many_operations);
}

TEST_CASE("a refused operation leaves nothing of its transaction") {
  store db;
  auto with_lease = put_of("b");
  with_lease.put.lease = 7;
  CHECK(db.run(now, {{}, {put_of("a"), with_lease}, {}}).error == store_error::lease_not_found);
  CHECK(db.run(now, {{}, {put_of("a"), range_of("b", 9)}, {}}).error
        == store_error::future_revision);
  CHECK(db.run(now, {{}, {put_of("a"), operation{}}, {}}).error == store_error::key_not_found);
  CHECK(db.keys().revision() == 1);
  CHECK(db.keys().size() == 0);
  CHECK(db.run(now, {{}, {put_of("a")}, {range_of("b", 9)}}).error
        == store_error::none); // The branch with the invalid read doesn't run.
}

TEST_CASE("a put keeps the old value or lease if it is told so") {
  store db;
  CHECK(db.put(now, {.key = "a", .keeps_value = true}).error == store_error::key_not_found);
  CHECK(db.put(now, {.key = "a", .value = "1", .keeps_value = true}).error
        == store_error::value_provided);
  REQUIRE(db.grant(now, 7, 10) == store_error::none);
  db.put(now, {.key = "a", .value = "1", .lease = 7});
  db.put(now, {.key = "a", .value = "2", .keeps_lease = true});
  CHECK(*db.keys().find("a") == record{"a", "2", 2, 3, 2, 7});
  db.put(now, {.key = "a", .keeps_value = true});
  CHECK(*db.keys().find("a") == record{"a", "2", 2, 4, 3, 0});
  CHECK(db.leases().keys_of(7).empty());
}

TEST_CASE("a lease takes all its keys with it, at one revision") {
  store db;
  REQUIRE(db.grant(now, 7, 10) == store_error::none);
  CHECK(db.grant(now, 7, 10) == store_error::lease_exists);
  for (const auto* key : {"b", "a"})
    db.put(now, {.key = key, .lease = 7});
  db.put(now, {.key = "c"});
  CHECK_FALSE(db.expire_leases({10'999, 1}));
  CHECK(db.keys().size() == 3);
  CHECK_FALSE(db.expire_leases({11'000, 1}));
  CHECK(db.keys().size() == 1);
  CHECK(db.keys().revision() == 5);
  CHECK_FALSE(db.leases().next_check_ms());
  CHECK(db.revoke({11'000, 1}, 7) == store_error::lease_not_found);
  CHECK_FALSE(db.renew({11'000, 1}, 7));
}

TEST_CASE("a renewed lease has its whole time again, and so has each after a change of leader") {
  store db;
  REQUIRE(db.grant(now, 1, 10) == store_error::none);
  REQUIRE(db.grant(now, 2, 10) == store_error::none);
  CHECK(db.renew({9000, 1}, 1) == 10);
  db.expire_leases({12'000, 1});
  CHECK(db.leases().ids() == std::vector<int64_t>{1});
  CHECK(db.leases().next_check_ms() == 19'000);
  db.expire_leases({18'000, 2}); // The new leader's first command.
  db.expire_leases({27'999, 2});
  CHECK(db.leases().contains(1));
  db.expire_leases({28'000, 2});
  CHECK_FALSE(db.leases().contains(1));
}

TEST_CASE("a full store takes no puts and leases, but deletes, and then puts again") {
  store db;
  db.set_bytes_max(2000);
  int accepted = 0;
  while (db.put(now, {.key = std::to_string(accepted), .value = std::string(100, 'x')}).error
         == store_error::none)
    ++accepted;
  CHECK(accepted == 7);
  CHECK(db.grant(now, 1, 10) == store_error::no_space);
  CHECK(db.run(now, {{}, {}, {put_of("a")}}).error == store_error::no_space);
  CHECK(db.run(now, {{}, {range_of("0")}, {}}).error == store_error::none);
  CHECK(db.erase(now, {.key = "0"}).count == 1);
  CHECK(db.put(now, {.key = "a"}).error == store_error::none);
}
