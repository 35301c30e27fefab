// Commands with an Idempotency-Key.

#include "tests/unit/gateway/gateway_cluster.hpp"

namespace notebooks {

TEST_CASE_FIXTURE(gateway_cluster, "a retry with a key gets the first result on any node") {
  for (const auto& actor : all_sorts) {
    CHECK(note(1, actor, "a", "one") == R"(200 "a")");
    CHECK(note(2, actor, "b", "two") == R"(200 "ab")");
    CHECK(note(3, actor, "a", R"("one")") == R"(200 "a" again)");
    CHECK(is_answer(note(3, actor, "c", "one"), 409, "idempotency_key_reused"));
    CHECK(is_answer(note(1, actor, "fail", "three"), 422, "as wished"));
    CHECK(note(1, actor, "lenient") == R"(200 "ablenient")"); // "fail" would work now.
    CHECK(note(2, actor, "fail", "three").ends_with("} again"));
  }
  CHECK(note(1, "book/bob", "z", "one") == R"(200 "z")"); // Each actor has its own keys.
  CHECK(is_answer(note(1, "book/bob", "z", string(256, 'k')), 400, "1 to 255 bytes"));
}

TEST_CASE_FIXTURE(gateway_cluster,
                  "a key outlives its actor's state, and a refusal doesn't use it") {
  CHECK(is_answer(note(1, "book/alice", "huge", "key"), 409, "at most"));
  CHECK(note(1, "book/alice", "a", "key") == R"(200 "a")");
  CHECK(finish(begin_request(1, "POST", "/v1/actors/book/alice/erase"))->summary() == "200 null");
  CHECK(note(1, "book/alice", "a", "key") == R"(200 "a" again)");
  CHECK(get(1, "/v1/actors/book/alice/read") == R"(200 "")");
}

TEST_CASE_FIXTURE(gateway_cluster, "a retry whose result was too large to keep executes nothing") {
  CHECK(note(1, "_/own", "huge", "key").starts_with("200"));
  CHECK(is_answer(note(2, "_/own", "huge", "key"), 500, R"("outcome":"committed")"));
  CHECK(get(3, "/v1/actors/_/own/read").size() < (1 << 20) + 10);
}

TEST_CASE("keys survive snapshots and the loss of a disk, and expire") {
  gateway_cluster x{3, 1, [](auto& options) {
                      options.idempotency_key_timeout_ms = 60'000;
                      options.snapshot_entries = 5;
                      options.snapshot_interval_ms = 100;
                      options.compare_entries = 3;
                    }};
  for (const auto& actor : all_sorts)
    for (int i = 1; i <= 20; ++i)
      CHECK(x.note(1, actor, "#n", std::to_string(i)) == "200 \"" + std::to_string(i) + "\"");
  x.pass(2s);
  for (uint64_t id = 1; id <= 3; ++id)
    x.crash(id);
  x.wipe(3);
  for (uint64_t id = 1; id <= 3; ++id)
    x.restart(id);
  x.pass(10s);
  for (const auto& actor : all_sorts)
    CHECK(x.note(3, actor, "#n", "2") == R"(200 "2" again)");
  x.pass(60s);
  for (const auto& actor : all_sorts)
    CHECK(x.note(2, actor, "#n", "2") == R"(200 "21")");
  CHECK(x.log().find("event=quarantined") == string::npos);
}

} // namespace notebooks
