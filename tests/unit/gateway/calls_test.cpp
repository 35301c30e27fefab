// Commands and queries over HTTP, and what operators see of actors.

#include "actors/gateway/gateway.hpp"
#include "tests/unit/gateway/gateway_cluster.hpp"
#include "tests/unit/gateway/sample_order.hpp"

#include <nlohmann/json.hpp>

namespace notebooks {

using caucus::testing::is_refused_with;

TEST_CASE_FIXTURE(gateway_cluster, "each sort of actor is called on any node") {
  for (const auto& actor : all_sorts) {
    CHECK(note(1, actor, "a") == R"(200 "a")");
    CHECK(note(2, actor, "b") == R"(200 "ab")");
    CHECK(get(3, "/v1/actors/" + actor + "/read") == R"(200 "ab")");
    CHECK(
      note(3, actor, "fail")
        .starts_with(
          R"(422 {"error":"handler_error","message":"as wished","outcome":"committed","code":)"));
  }
  CHECK(note(1, "book/a%2Fb%20%C3%A4", "name") == R"(200 "a/b ä")");
  CHECK(finish(begin_request(1, "POST", "/v1/actors/book/alice/erase"))->summary() == "200 null");
}

TEST_CASE_FIXTURE(gateway_cluster, "only exposed messages of actors that exist are reached") {
  pass(2s);
  const auto post = [&](const string& path) {
    return finish(begin_request(1, "POST", "/v1/actors/" + path, "{}"))->summary();
  };
  CHECK(is_answer(post("book/alice/tell"), 404, "exposes no such message"));
  CHECK(is_answer(post("tally/x/add"), 404, "exposes no such message"));
  CHECK(is_answer(post("boook/alice/read"), 404, "no kind 'boook'"));
  CHECK(is_answer(post("pad/two/read"), 404, "no group 'pad/two'"));
  CHECK(is_answer(post("_/other/read"), 404, "no replicated actor 'other'"));
  CHECK(is_answer(post("_/pad%2Fone/read"), 404, "no replicated actor"));
  CHECK(is_answer(post("_/caucus%2Fdirectory/read"), 404, "no replicated actor"));
  CHECK(is_answer(post("book/a/b/read"), 404, "KIND/NAME/MESSAGE"));
  CHECK(is_answer(post("book//read"), 400, "1 to 512 bytes"));
  CHECK(is_answer(post("book/%ff/read"), 400, "UTF-8"));
  CHECK(is_answer(post("book/alice/note"), 400, R"("path":"word")"));
  CHECK(is_answer(post("book/alice/erase?x=1"), 400, "in the body"));
  CHECK(is_answer(get(1, "/v1/actors/book/alice/erase"), 405, "POST only"));
  CHECK(is_answer(finish(begin_request(1, "POST", "/v1/actors/book/alice/erase", "{}",
                                       {{"Content-Type", "text/plain"}}))
                    ->summary(),
                  415, "application/json"));
  CHECK(is_answer(note(1, "book/alice", "huge"), 409, R"("outcome":"not_executed")"));
}

TEST_CASE_FIXTURE(gateway_cluster,
                  "a node doesn't say 404 while it lacks a majority or a handler") {
  pass(2s);
  crash(1);
  run(1); // Its program hasn't offered or opened anything yet.
  for (const auto& actor : all_sorts)
    CHECK(is_answer(note(1, actor, "a"), 503, R"("outcome":"not_executed")"));
  crash(1);
  crash(2);
  CHECK(is_answer(get(3, "/v1/actors/pad/two/read"), 503, "not_executed"));
  CHECK(is_answer(get(3, "/v1/actors/book/alice/read"), 503, "not_executed"));
}

TEST_CASE_FIXTURE(gateway_cluster, "a wiped node isn't ready before it has read the catalog") {
  pass(2s);
  for (const uint64_t id : {2U, 3U}) {
    crash(id);
    wipe(id);
  }
  run(2);
  pass(8s);
  CHECK(is_answer(get(2, "/readyz"), 503, "hasn't read the cluster's catalog"));
}

TEST_CASE("a node without a cluster refuses callers in their own terms") {
  const auto ask = [](const string& path, const string& accept) {
    const auto x =
      std::make_shared<recorded_exchange>(caucus::http::request{"GET", path, "", ""},
                                          recorded_exchange::header_map{{"Accept", accept}});
    return caucus::gateway::refuse_while_starting(x, "not yet") ? x : nullptr;
  };
  CHECK(is_answer(ask("/v1/actors/a/b/c", "*/*")->summary(), 503, R"("outcome":"not_executed")"));
  const auto stream = ask("/v1/actors/a/b/c", "text/event-stream");
  CHECK(stream->response.status == 200);
  CHECK(stream->is_over());
  CHECK_FALSE(ask("/v1/status", "*/*"));
}

TEST_CASE_FIXTURE(gateway_cluster, "a command whose fate isn't known gets 504, and its retry 200") {
  CHECK(note(1, "_/own", "") == R"(200 "")");
  const auto leader = node_of(1).parts().reports->board.find("own")->leader.load();
  CHECK(note(leader, "_/own", "a") == R"(200 "a")"); // Its session is open from now on.
  for (uint64_t id = 1; id <= 3; ++id)
    if (id != leader)
      crash(id);
  CHECK(is_answer(note(leader, "_/own", "b", "key"), 504, R"("outcome":"unknown")"));
  restart(leader % 3 + 1);
  pass(5s);
  CHECK(note(leader % 3 + 1, "_/own", "b", "key") == R"(200 "ab" again)");
}

TEST_CASE_FIXTURE(gateway_cluster, "a placed group is found again after it was deleted and begun") {
  CHECK(note(2, "pad/one", "a") == R"(200 "a")");
  must(at(1).close_group("pad/one"));
  pass(1s);
  CHECK(is_answer(note(2, "pad/one", "b"), 503, "is closed"));
  must(at(1).delete_group("pad/one"));
  pass(1s);
  CHECK(is_answer(note(2, "pad/one", "b"), 404, "no group"));
  must(at(1).begin_group<notebook_actor>("pad/one"));
  CHECK(note(2, "pad/one", "c") == R"(200 "c")");
}

TEST_CASE_FIXTURE(gateway_cluster, "a program can't expose two messages under one name") {
  CHECK(is_refused_with(at(1).offer("shop", orders::make_shop().expose()),
                        "two exposed messages are called 'get'"));
  CHECK(is_refused_with(at(1).offer("shop", orders::make_shop().expose(caf::add_atom_v, "a", "a")),
                        "a name of its own"));
  CHECK(is_refused_with(at(1).offer("_", make_exposed_notebook()), "spawn_replicated"));
  CHECK(at(1).offer("all", make_notebook().expose(note_atom_v, "word").expose().detached()).ok());
  const auto paths = nlohmann::json::parse(get(1, "/v1/openapi.json").substr(4))["paths"];
  CHECK(paths.size() == 11 + 3 * 3);
  CHECK(paths["/v1/actors/all/{name}/note"]["post"]["requestBody"]["content"]["application/json"]
             ["schema"]["required"][0]
        == "word");
  CHECK(paths["/v1/actors/_/own/read"]["get"]["operationId"] == "own_read");
}

TEST_CASE_FIXTURE(gateway_cluster, "an operator sees kinds, actors and states on any node") {
  run(4); // It offers none of the notebooks, and has no replica.
  CHECK(is_answer(get(4, "/v1/kinds/book/actors"), 503, "hasn't read the cluster's catalog"));
  pass(5s);
  must(at(1).begin_group<notebook_actor>("pad/two"));
  for (const auto* actor : {"book/alice", "book/bob", "book/%3Cb%3E", "pad/one", "_/own"})
    CHECK(note(1, actor, "#x") == R"(200 "1")");
  const string state =
    R"("exists":true,"is_truncated":false,"state":{"text":"","counts":{"#x":"1"}}})";
  CHECK(get(4, "/v1/kinds/book/state?name=%3Cb%3E")
        == R"(200 {"kind":"book","name":"<b>",)" + state);
  CHECK(get(4, "/v1/kinds/pad/state?name=one").ends_with(state));
  CHECK(get(2, "/v1/kinds/_/state?name=own").ends_with(state));
  CHECK(is_answer(get(4, "/v1/kinds/book/state?name=carol"), 200, R"("exists":false)"));
  CHECK(get(4, "/v1/kinds/book/actors?limit=2")
        == R"(200 {"has_more":true,"names":["<b>","alice"]})");
  CHECK(get(4, "/v1/kinds/book/actors?after=alice") == R"(200 {"has_more":false,"names":["bob"]})");
  CHECK(get(4, "/v1/kinds/pad/actors?prefix=t") == R"(200 {"has_more":false,"names":["two"]})");
  CHECK(get(1, "/v1/kinds/_/actors") == R"(200 {"has_more":false,"names":["own"]})");
  CHECK(is_answer(get(4, "/v1/kinds/book/actors?limit=x"), 400, "limit"));
  CHECK(is_answer(get(4, "/v1/kinds"), 200,
                  R"({"groups":2,"messages":[],"name":"book","type":"named"})"));
  CHECK(is_answer(note(4, "book/alice", "a"), 503, "doesn't offer the kind"));
}

TEST_CASE_FIXTURE(gateway_cluster, "a large state is shown in part") {
  for (int i = 0; i < 3; ++i)
    CHECK(note(1, "pad/one", "huge").starts_with("200"));
  const auto shown = nlohmann::json::parse(get(2, "/v1/kinds/pad/state?name=one").substr(4));
  CHECK(shown["is_truncated"] == true);
  CHECK(shown["state"]["text"].get<string>().size() <= 1 << 20);
}

} // namespace notebooks
