#include "actors/modules/feed/commands.hpp"
#include "tests/unit/outcomes/led_shard.hpp"
#include "tests/unit/outcomes/random_bytes.hpp"

namespace outcomes_test {

namespace {

struct scroll {
  static inline int runs = 0;

  std::string text;
  int32_t edits = 0;

  void insert(uint32_t offset, const std::string& more) {
    ++runs;
    ++edits;
    text.insert(offset, more);
  }
  /// Each run gives another result.
  void sign() { text += std::to_string(++runs); }
  [[nodiscard]] std::string read() const { return text; }

  static void define(caucus::kind<scroll>& kind) {
    kind.name("scroll").field<&scroll::text>("text").field<&scroll::edits>("edits");
    kind.message<&scroll::insert>("insert");
    kind.message<&scroll::sign>("sign");
    kind.message<&scroll::read>("read");
  }
};

shared_bytes prepend(const std::string& text) { return call_for<&scroll::insert>("a", 0U, text); }

raft::command in_session(session_id session, uint64_t sequence, shared_bytes payload) {
  return {raft::entry_kind::command, session, sequence_t{sequence}, sequence_t{1},
          std::move(payload)};
}

struct scroll_shard : led_shard {
  explicit scroll_shard(size_t entry_bytes_max = 1 << 20)
    : led_shard{"scroll", program_of<scroll>(), entry_bytes_max} {
    log_command(command_to_record(program_of<scroll>()));
    scroll::runs = 0;
  }

  /// Both replicas have to agree on it.
  [[nodiscard]] std::string text() const {
    REQUIRE(own->is_like(*follower));
    return follower->read<&scroll::read>("a");
  }
  [[nodiscard]] bool next_counts() { return commit_next().of_follower.has_value(); }
};

} // namespace

TEST_CASE("a handler runs once, and no replica or replay runs it again") {
  scroll_shard shard;
  for (int i = 0; i < 3; ++i)
    shard.propose(call_for<&scroll::sign>("a"));
  CHECK(shard.text().empty());
  CHECK(shard.own->read<&scroll::read>("a").empty());
  shard.commit_all();
  CHECK(shard.text() == "123");

  shard_replica replayed{"scroll", program_of<scroll>()};
  for (const auto& entry : shard.log)
    replayed.take(entry, true);
  CHECK(replayed.is_like(*shard.own));
  CHECK(scroll::runs == 3);
}

TEST_CASE("a leader runs no command that its session would repeat or refuse") {
  scroll_shard shard;
  const auto session = shard.open_session();
  for (const uint64_t sequence : {1U, 1U, 3U, 2U})
    shard.propose(in_session(session, sequence, prepend(std::to_string(sequence))));
  shard.commit_all();
  for (const uint64_t sequence : {2U, 4U, 3U})
    shard.propose(in_session(session, sequence, prepend(std::to_string(sequence))));
  shard.propose(in_session(session_id{999}, 1, prepend("unknown session")));
  shard.commit_all();
  CHECK(shard.text() == "321");
  CHECK(scroll::runs == 3);
}

TEST_CASE("no entry counts behind one that its session refuses, and the leader forgets them") {
  scroll_shard shard;
  const auto session = shard.open_session();
  shard.execute(prepend("kept"));
  shard.uncommitted.push_back(
    {{raft::entry_kind::session, session, {}, {}, raft::encode(raft::close_session{})}});
  shard.propose(in_session(session, 1, prepend("refused ")));
  shard.propose(prepend("second "));
  shard.propose(prepend("third "));
  while (!shard.uncommitted.empty())
    CHECK_FALSE(shard.next_counts());
  CHECK(shard.text() == "kept");
  shard.execute(prepend("new "));
  CHECK(shard.text() == "new kept");
}

TEST_CASE("an entry counts neither twice, nor behind another leader's entry") {
  scroll_shard shard;
  shard.propose(prepend("first"));
  shard.propose(prepend("deposed "));
  const auto earlier = shard.uncommitted;
  CHECK(shard.next_counts());
  shard.change_leader();
  shard.execute(prepend("new "));
  shard.uncommitted = earlier;
  CHECK_FALSE(shard.next_counts());
  CHECK_FALSE(shard.next_counts());
  CHECK(shard.text() == "new first");
}

TEST_CASE("the first outcome doesn't count behind a command that its draft hasn't seen") {
  scroll_shard shard;
  shard.propose(prepend("drafted "));
  shard.uncommitted.push_front({without_session(prepend("logged"))});
  CHECK(shard.next_counts());
  CHECK_FALSE(shard.next_counts());
  CHECK_FALSE(shard.follower->machine->has_changed_over());
  shard.execute(prepend("new "));
  CHECK(shard.text() == "new logged");
}

TEST_CASE("the parts of a large outcome take effect together, also across snapshots") {
  rng random{1};
  const auto large = random_bytes(random, 10'000);
  scroll_shard shard{1000};
  shard.propose(prepend(large));
  REQUIRE(shard.uncommitted.size() > 10);
  while (!shard.uncommitted.empty()) {
    CHECK(shard.uncommitted.front().body.payload.size() <= 1000);
    shard.follower->restart_from(shard.log.size() % 2 == 0 ? *shard.own : *shard.follower);
    CHECK(shard.text().empty());
    CHECK(shard.next_counts());
  }
  CHECK((shard.text() == large));
}

TEST_CASE("an outcome of any size near a multiple of the entries' limit is whole") {
  rng random{1};
  scroll_shard shard{100};
  for (size_t bytes = 0; bytes <= 200; ++bytes) {
    CAPTURE(bytes);
    const auto name = std::to_string(bytes);
    const auto text = random_bytes(random, bytes);
    shard.execute(call_for<&scroll::insert>(name, 0U, text));
    REQUIRE((shard.follower->read<&scroll::read>(name) == text));
  }
}

TEST_CASE("the first parts of an outcome are forgotten when their leader is gone") {
  rng random{1};
  for (const size_t next_bytes : {10U, 5000U}) {
    scroll_shard shard{1000};
    shard.propose(prepend(random_bytes(random, 10'000)));
    while (shard.uncommitted.size() > 1)
      CHECK(shard.next_counts());
    shard.follower->restart_from(*shard.own);
    shard.change_leader();
    const auto next = random_bytes(random, next_bytes);
    shard.execute(prepend(next));
    CHECK((shard.text() == next));
  }
}

TEST_CASE("the changeover keeps the state, and tells replicas that have run handlers") {
  scroll_shard shard;
  shard.log_command(prepend("old"));
  shard.follower->restart_from(*shard.own);
  shard.propose(encode_nothing());
  const auto [of_leader, of_follower] = shard.commit_next();
  CHECK(of_leader.value().ends_replays);
  CHECK_FALSE(of_follower.value().ends_replays);
  CHECK(of_follower.value().difference.empty());
  CHECK(shard.text() == "old");

  shard.follower->restart_from(*shard.own);
  CHECK(shard.follower->machine->has_changed_over());
  shard.propose(prepend("new "));
  CHECK_FALSE(shard.commit_next().of_leader.value().ends_replays);
}

TEST_CASE("a replica whose records differ at the changeover says so, and a snapshot heals it") {
  scroll_shard shard;
  shard.log_command(call_for<&scroll::sign>("a"));
  REQUIRE_FALSE(shard.own->is_like(*shard.follower));
  shard.propose(encode_nothing());
  const auto [of_leader, of_follower] = shard.commit_next();
  CHECK(of_leader.value().difference.empty());
  CHECK_FALSE(of_follower.value().difference.empty());

  shard.follower->restart_from(*shard.own);
  shard.execute(prepend("signed by "));
  CHECK(shard.text() == "signed by 1");
}

TEST_CASE("a replica that lacks the base of a difference says so") {
  rng random{1};
  scroll_shard shard;
  shard.log_command(prepend(random_bytes(random, 1000)));
  shard.log_command(call_for<&scroll::sign>("a"));
  shard.propose(encode_nothing());
  shard.propose(prepend("more"));
  CHECK(shard.next_counts());
  const auto [of_leader, of_follower] = shard.commit_next();
  CHECK(of_leader.value().difference.empty());
  CHECK(of_follower.value().difference.contains("other bytes"));
}

TEST_CASE("a feed keeps no more bytes than its limit, and nearly as many") {
  constexpr uint64_t state_bytes = 10'000;
  scroll_shard shard;
  shard.execute(encode_own(commands::configure_feed, data::feed_settings{true}));
  shard.execute(encode_own(commands::limit_feed, uint64_t{50 * state_bytes}));
  shard.execute(prepend(std::string(state_bytes, 'x')));
  for (int i = 0; i < 200; ++i) {
    shard.execute(prepend("x"));
    const auto bytes = shard.follower->snapshot().size();
    REQUIRE(bytes < 54 * state_bytes);
    REQUIRE((i < 50 || bytes > 45 * state_bytes));
  }
  shard.execute(encode_own(commands::limit_feed, uint64_t{5 * state_bytes}));
  CHECK(shard.follower->snapshot().size() < 7 * state_bytes);
}

TEST_CASE("a small change to a state of 100 kB logs at most 2 kB, also with a feed") {
  for (const bool has_feed : {false, true}) {
    CAPTURE(has_feed);
    rng random{1};
    scroll_shard shard;
    const auto read_feed = [&](const data::feed_position& from) {
      return shard.follower->ask_data<data::shard_feed_page>(commands::read_feed,
                                                             data::feed_query{from, 1 << 20});
    };
    shard.execute(encode_own(commands::configure_feed, data::feed_settings{has_feed}));
    auto expected = random_bytes(random, 100'000);
    CHECK(shard.execute(prepend(expected)) > expected.size());
    for (int i = 0; i < 10; ++i) {
      const auto end = has_feed ? read_feed({}).end : data::feed_position{};
      const auto offset = static_cast<uint32_t>(random.below(expected.size()));
      expected.insert(offset, "a word");
      CHECK(shard.execute(call_for<&scroll::insert>("a", offset, "a word")) <= 2000);
      if (has_feed) {
        const auto fed = read_feed(end).changes.at(0).state.value();
        CHECK((classes::decode_element<scroll>(fed).text == expected));
      }
    }
    CHECK((shard.text() == expected));
  }
}

} // namespace outcomes_test
