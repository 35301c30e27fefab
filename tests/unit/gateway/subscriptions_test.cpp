// Subscriptions, as server-sent events and with a typed listener.

#include "actors/modules/changes/change_log.hpp"
#include "tests/unit/gateway/gateway_cluster.hpp"

namespace notebooks {

namespace {

using heard_texts = std::shared_ptr<std::vector<string>>;

caucus::query_listener<string>::behavior_type listen_to_texts(const heard_texts& heard) {
  return {[heard](caf::update_atom, const string& text) { heard->push_back(text); },
          [heard](caf::update_atom, const caf::error& why) {
            heard->push_back("error: " + caucus::words_of(why));
          }};
}

} // namespace

TEST_CASE_FIXTURE(gateway_cluster, "a stream has the result now, and after each change of it") {
  for (const auto& actor : all_sorts) {
    CHECK(note(1, actor, "a") == R"(200 "a")");
    const auto stream = subscribe(2, actor);
    CHECK(events_within(stream, 1s) == R"("a")");
    CHECK(stream->response.type == "text/event-stream");
    CHECK(note(3, actor, "b") == R"(200 "ab")");
    CHECK(events_within(stream, 200ms) == R"("ab")");
    CHECK(note(3, actor, "") == R"(200 "ab")");
    CHECK(
      events_within(stream, 12s).empty()); // The result is the same, and the group falls asleep.
    CHECK(note(1, actor, "\\n") == R"(200 "ab\n")");
    CHECK(events_within(stream, 200ms) == R"("ab\n")");
  }
}

TEST_CASE_FIXTURE(gateway_cluster, "a change among many of other actors is seen within 250 ms") {
  const auto stream = subscribe(1, "book/alice");
  CHECK(events_within(stream, 8s) == R"("")");
  for (int i = 0; i < 60; ++i) {
    note(2, "book/" + std::to_string(i), "a");
    advance(20ms);
  }
  note(2, "book/alice", "b");
  CHECK(events_within(stream, 300ms) == R"("b")");
}

TEST_CASE_FIXTURE(gateway_cluster, "an idle stream gets comments, so that proxies keep it") {
  const auto stream = subscribe(1, "book/alice");
  CHECK(events_within(stream, 8s) == R"("")");
  advance(25s);
  CHECK(stream->waiting_bytes() == 3);
}

TEST_CASE_FIXTURE(gateway_cluster, "a subscriber that doesn't read holds one value, and skips") {
  const auto slow = subscribe(1, "book/alice");
  const auto quick = subscribe(1, "book/alice");
  CHECK(events_within(quick, 8s) == R"("")");
  const auto held = slow->waiting_bytes();
  for (int i = 0; i < 30; ++i) {
    note(2, "book/alice", "#n");
    CHECK(events_within(quick, 200ms) == "\"#n=" + std::to_string(i + 1) + "\"");
  }
  CHECK(slow->waiting_bytes() == held);
  CHECK(events_within(slow, 1s) == R"("" "#n=30")");
}

TEST_CASE_FIXTURE(gateway_cluster, "a stream goes on through the loss of another node") {
  const auto stream = subscribe(1, "pad/one");
  CHECK(events_within(stream, 3s) == R"("")");
  for (const uint64_t lost : {2U, 3U}) {
    crash(lost);
    note(1, "pad/one", "#n");
    CHECK(events_within(stream, 3s) == "\"#n=" + std::to_string(lost - 1) + "\"");
    restart(lost);
    pass(3s);
  }
}

TEST_CASE_FIXTURE(gateway_cluster,
                  "a stream ends on a node that can't tell whether it is current") {
  const auto stream = subscribe(1, "book/alice");
  CHECK(events_within(stream, 8s) == R"("")");
  crash(2);
  crash(3);
  CHECK(events_within(stream, 20s).starts_with(R"({"error":"no_leader")"));
  CHECK(stream->is_over());
}

TEST_CASE_FIXTURE(gateway_cluster, "a browser is made to reconnect only if that can help") {
  CHECK(finish(subscribe(1, "pad/two"))->response.status == 404);
  pass(2s);
  crash(1);
  run(1);
  const auto early = finish(subscribe(1, "book/alice"));
  CHECK(early->response.status == 200);
  CHECK(early->read_events().at(0).find("not_executed") != string::npos);
}

TEST_CASE_FIXTURE(gateway_cluster, "a typed listener follows each sort of actor until it cancels") {
  const std::vector handles{at(1).actor<notebook_actor>("book", "alice"),
                            must(at(1).find_group<notebook_actor>("pad/one")),
                            at(1).spawn_replicated("own", make_exposed_notebook())};
  for (size_t i = 0; i < handles.size(); ++i) {
    const auto heard = std::make_shared<std::vector<string>>();
    auto following =
      caucus::subscribe(handles[i], system().spawn(listen_to_texts, heard), read_atom_v);
    pass(8s);
    note(2, all_sorts[i], "a");
    pass(1s);
    following.cancel();
    note(2, all_sorts[i], "b");
    pass(1s);
    CHECK(*heard == std::vector<string>{"", "a"});
  }
}

TEST_CASE_FIXTURE(gateway_cluster, "a typed listener hears of an outage, and of the end") {
  const auto heard = std::make_shared<std::vector<string>>();
  const auto following = caucus::subscribe(must(at(1).find_group<notebook_actor>("pad/one")),
                                           system().spawn(listen_to_texts, heard), read_atom_v);
  bool has_ended = false;
  following.monitored()->attach_functor([&] { has_ended = true; });
  pass(2s);
  crash(2);
  crash(3);
  pass(40s);
  restart(2);
  restart(3);
  pass(8s);
  REQUIRE(heard->size() == 3);
  CHECK(heard->at(1).starts_with("error: "));
  CHECK(heard->at(2).empty());
  CHECK_FALSE(has_ended);
  must(at(2).delete_group("pad/one"));
  pass(3s);
  CHECK(heard->back().find("deleted") != string::npos);
  CHECK(has_ended);
}

TEST_CASE_FIXTURE(gateway_cluster, "a subscription to a command executes nothing") {
  const auto heard = std::make_shared<std::vector<string>>();
  const auto following =
    caucus::subscribe(at(1).actor<notebook_actor>("book", "alice"),
                      system().spawn(listen_to_texts, heard), note_atom_v, "a");
  pass(8s);
  CHECK(
    *heard
    == std::vector<string>{"error: note(text) is a command in this node's program, not a query"});
  CHECK(get(1, "/v1/actors/book/alice/read") == R"(200 "")");
}

TEST_CASE("a change log says when it no longer knows all changes") {
  caucus::change_log log{10};
  CHECK_FALSE(log.after(9));
  for (uint32_t i = 0; i <= caucus::change_log::changes_max; ++i)
    log.add(11 + i, i);
  CHECK_FALSE(log.after(10));
  CHECK(log.after(11).value().size() == caucus::change_log::changes_max);
  CHECK(log.after(10 + caucus::change_log::changes_max) == std::vector<uint32_t>{4096});
}

} // namespace notebooks
