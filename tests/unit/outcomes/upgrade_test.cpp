#include "caucus/simulated_cluster.hpp"
#include "tests/unit/outcomes/led_shard.hpp"

namespace outcomes_test {

using namespace std::chrono_literals;

namespace {

/// Version 2 adds the color.
template <int Version>
struct badge {
  std::string name;
  std::string color;

  static void define(fields<badge>& all) {
    all.name("badge").template field<&badge::name>("name");
    if constexpr (Version == 1)
      all.template transient<&badge::color>();
    else
      all.template field<&badge::color>("color").since(2);
  }
};

/// Where a call puts a badge.
enum class place : uint8_t { arguments, state, element, message, timer, request };

constexpr std::array all_places{place::arguments, place::state, place::element,
                                place::message,   place::timer, place::request};

std::string name_for(place where) { return std::to_string(static_cast<int>(where)); }

template <int Version>
struct guest {
  using own_badge = badge<Version>;

  int32_t visits = 0;
  std::string shown; ///< The colors of all badges in arguments.
  own_badge worn;
  stored_list<own_badge> kept;

  void show(const own_badge& x) { shown += x.color; }
  void visit(caucus::call& call, place where, const own_badge& brought) {
    ++visits;
    const own_badge made{"Ann", Version == 2 ? "red" : ""};
    if (where == place::arguments)
      show(brought);
    else if (where == place::state)
      worn = made;
    else if (where == place::element)
      kept.push_back(made);
    else if (where == place::message)
      call.tell<&guest::show>(call.name(), made);
    else if (where == place::timer)
      call.after<&guest::show>(1ms, made);
    else
      call.post("printer", "/", made);
  }
  /// Visits later: by a timer, by a repeating timer, or by two messages.
  void invite(caucus::call& call, const std::string& how) {
    const own_badge plain{};
    if (how == "timer") {
      call.after<&guest::visit>(1s, place::state, plain);
    } else if (how == "period") {
      call.timer("period").every<&guest::visit>(1h, place::state, plain);
    } else {
      call.tell<&guest::visit>(call.name(), place::state, plain);
      call.tell<&guest::visit>(call.name(), place::arguments, plain);
    }
  }
  /// The visits, and each color that the guest has.
  [[nodiscard]] std::string describe() const {
    auto text = std::to_string(visits) + shown + worn.color;
    for (const auto& x : kept.first(10))
      text += x.color;
    return text;
  }

  static void define(caucus::kind<guest>& kind) {
    kind.name("guest").shards(1).template field<&guest::visits>("visits");
    kind.template field<&guest::shown>("shown").template field<&guest::worn>("worn");
    kind.template field<&guest::kept>("kept");
    kind.template message<&guest::show>("show");
    kind.template message<&guest::visit>("visit");
    kind.template message<&guest::invite>("invite");
    kind.template message<&guest::describe>("describe");
  }
};

using new_guest = guest<2>;

/// Nodes 1 and 2 run the new program, and node 3 the old one.
struct half_upgraded_cluster {
  half_upgraded_cluster() {
    cluster.answer_calls("printer", [this](const testing::service_request& x) {
      printed.push_back(x.body);
      return testing::service_answer{};
    });
    cluster.offer_actors<guest<1>>();
    REQUIRE(cluster.actor<guest<1>>("first").call<&guest<1>::show>(badge<1>{}).ok());
    cluster.advance(2s);
    cluster.offer_actors<new_guest>();
    for (const uint64_t id : {1U, 2U}) {
      cluster.stop(id);
      cluster.start(id);
      cluster.advance(5s);
    }
  }

  /// Otherwise it would lead, and run the calls with the old program.
  void stop_old_node() {
    cluster.stop(3);
    cluster.advance(5s);
  }
  future_response<> visit(place where) {
    const badge<2> brought{"Ann", where == place::arguments ? "red" : ""};
    return cluster.actor<new_guest>(name_for(where)).send<&new_guest::visit>(where, brought);
  }
  std::vector<future_response<>> visit_all_places() {
    std::vector<future_response<>> calls;
    for (const auto where : all_places)
      calls.push_back(visit(where));
    return calls;
  }
  std::string describe(const std::string& name) {
    return *cluster.actor<new_guest>(name).call<&new_guest::describe>();
  }

  std::vector<std::string> printed;
  testing::simulated_cluster cluster;
};

} // namespace

TEST_CASE_FIXTURE(half_upgraded_cluster,
                  "a call that would lose a new field is not executed at its deadline") {
  stop_old_node();
  const auto calls = visit_all_places();
  for (size_t i = 0; i < calls.size(); ++i) {
    const auto answer = calls[i].wait();
    CAPTURE(i);
    CAPTURE(answer.message());
    CHECK(answer.is_not_executed());
    CHECK(answer.message().contains("has to wait"));
  }
  cluster.start(3);
  cluster.advance(10s);
  for (const auto where : all_places)
    CHECK(describe(name_for(where)) == "0");
  CHECK(printed.empty());
}

TEST_CASE_FIXTURE(half_upgraded_cluster,
                  "a call that would lose a new field waits, and passes after the switch") {
  stop_old_node();
  const auto calls = visit_all_places();
  cluster.advance(1s);
  const auto plain = cluster.actor<new_guest>("plain");
  CHECK(plain.call<&new_guest::visit>(place::arguments, badge<2>{"Bob", ""}).ok());
  for (const auto& x : calls)
    CHECK_FALSE(x.is_ready());

  cluster.start(3);
  for (const auto& x : calls)
    CHECK(x.wait().ok());
  cluster.advance(2s);
  for (const auto where : all_places) {
    CAPTURE(name_for(where));
    CHECK(describe(name_for(where)) == std::string{where == place::request ? "1" : "1red"});
  }
  REQUIRE(printed.size() == 1);
  CHECK(printed[0] == R"({"name":"Ann","color":"red"})");
}

TEST_CASE_FIXTURE(half_upgraded_cluster,
                  "a query doesn't wait for another actor's call that waits for the switch") {
  stop_old_node();
  const auto waiting = visit(place::state);
  cluster.advance(1s);
  CHECK(describe("other") == "0");
  CHECK_FALSE(waiting.is_ready());
}

TEST_CASE_FIXTURE(half_upgraded_cluster,
                  "a timer or message that would lose a new field runs once, after the switch") {
  stop_old_node();
  const std::array<std::string, 3> ways{"timer", "period", "messages"};
  for (const auto& how : ways)
    REQUIRE(cluster.actor<new_guest>(how).call<&new_guest::invite>(how).ok());
  cluster.jump(61min);
  cluster.crash(2);
  cluster.start(2);
  cluster.advance(5s);
  for (const auto& how : ways)
    CHECK(describe(how) == "0");

  cluster.start(3);
  cluster.advance(10s);
  CHECK(describe("timer") == "1red");
  CHECK(describe("period") == "1red");
  CHECK(describe("messages") == "2red");
  cluster.jump(1h);
  CHECK(describe("timer") == "1red");
  CHECK(describe("period") == "2red");
  CHECK(describe("messages") == "2red");
}

TEST_CASE_FIXTURE(half_upgraded_cluster,
                  "the old program runs a call whose handler would lose a field in the new one") {
  cluster.cut({3});
  cluster.advance(5s);
  cluster.heal();
  cluster.advance(2s);
  REQUIRE(cluster.leader("guest/@0-of-1") != 3);
  CHECK(visit(place::state).wait().ok());
  CHECK(describe(name_for(place::state)) == "1");
  CHECK(visit(place::arguments).wait().is_not_executed());
}

TEST_CASE_FIXTURE(half_upgraded_cluster,
                  "parked messages run on the old program once its node can be reached again") {
  cluster.cut({3});
  cluster.advance(10s);
  REQUIRE(cluster.actor<new_guest>("ann").call<&new_guest::invite>("messages").ok());
  cluster.advance(10s);
  CHECK(describe("ann") == "0");

  cluster.heal();
  cluster.advance(10s);
  CHECK(describe("ann") == "2");
}

TEST_CASE("a leader defers an actor's calls until their sender has heard of the first deferral") {
  for (const bool commits_each : {false, true}) {
    CAPTURE(commits_each);
    led_shard shard{"guest", program_of<new_guest>()};
    shard.execute(command_to_record(program_of<guest<1>>()));
    const auto session = shard.open_session();
    std::vector<bool> are_deferred;
    uint64_t sequence = 0;
    const auto send = [&](const std::string& name, place where, uint64_t lowest_unanswered) {
      shard.propose(raft::command{raft::entry_kind::command, session, sequence_t{++sequence},
                                  sequence_t{lowest_unanswered},
                                  call_for<&guest<1>::visit>(name, where, badge<1>{})},
                    [&](const apply_result& reply) {
                      are_deferred.push_back(!reply && reply.reason().code == errc::call_deferred);
                    });
      if (commits_each)
        shard.commit_all();
    };
    send("ann", place::state, 1);
    send("ann", place::arguments, 1);
    send("an", place::arguments, 1);
    send("anna", place::arguments, 1);
    shard.commit_all();
    send("ann", place::arguments, 3);
    shard.commit_all();
    CHECK(are_deferred == std::vector<bool>{true, true, false, false, false});
  }
}

} // namespace outcomes_test
