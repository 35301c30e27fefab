#include "actors/call/envelope.hpp"
#include "actors/interfaces/caller.hpp"
#include "caucus/session_queue.hpp"

#include <doctest/doctest.h>

#include <set>

namespace outcomes_test {

using namespace caucus;
using namespace std::chrono_literals;

namespace {

using call_numbers = std::vector<size_t>;
using call_ending = enum session_queue::answer::kind;

/// A `session_queue`, and a shard that defers the calls for some actors.
class deferred_client {
public:
  using attempt = session_queue::attempt;
  using answer = session_queue::answer;

  deferred_client() { queue.opened(1); }

  /// Returns the call's number.
  size_t add(const std::string& actor, std::chrono::milliseconds patience = 1h) {
    const auto number = answers.size();
    const call_envelope call{.actor = actor, .message = static_cast<uint32_t>(number + 1)};
    answers.emplace_back();
    queue.add({shared_bytes::copy_of(call.encode()), now + patience, [this, number](answer x) {
                 REQUIRE_FALSE(answers[number].has_value());
                 answers[number] = std::move(x);
               }});
    return number;
  }
  std::vector<attempt> tick() {
    now += 10ms;
    queue.expire(now, {errc::no_leader, {}});
    return queue.take_sendable(now, 0);
  }
  outcome arrive(const attempt& x) {
    if (x.body.sequence > outcomes_.size() + 1) {
      auto gap = failed_outcome(errc::session_gap);
      gap.expected = outcomes_.size() + 1;
      return gap;
    }
    if (x.body.sequence > outcomes_.size())
      outcomes_.push_back(run(x.body));
    return outcomes_[x.body.sequence - 1];
  }
  /// Without losses or delays.
  void pass(std::chrono::milliseconds time) {
    for (const auto end = now + time; now < end;)
      for (const auto& x : tick())
        queue.on_outcome(x, arrive(x), now);
  }
  [[nodiscard]] bool is(size_t number, call_ending ending) const {
    return answers[number] && answers[number]->kind == ending;
  }
  [[nodiscard]] size_t sequences_used() const { return outcomes_.size(); }

  session_queue queue{encode_nothing(), 10ms};
  session_queue::clock::time_point now{1h};
  std::vector<std::optional<answer>> answers;
  std::set<std::string> waiting_actors;
  std::map<std::string, call_numbers> executed; ///< By actor.

private:
  outcome run(const command& x) {
    const auto call = call_envelope::parse(x.payload.view());
    if (!call)
      return {.kind = outcome_kind::committed};
    const std::string actor{call->actor.value()};
    const auto unheard = std::span{outcomes_}.subspan(x.lowest_unanswered - 1);
    if (waiting_actors.contains(actor) || std::ranges::contains(unheard, actor, &outcome::detail))
      return refusal_by_machine(errc::call_deferred, actor);
    executed[actor].push_back(call->message - 1);
    return {.kind = outcome_kind::committed};
  }

  std::vector<outcome> outcomes_; ///< By sequence.
};

/// Delays, reorders and loses both attempts and outcomes.
class lossy_network {
public:
  lossy_network(deferred_client& client, rng& random) : client_{client}, random_{random} {}

  void tick(uint64_t loss_percent) {
    for (const auto& x : client_.tick())
      under_way_.emplace_back(x, std::nullopt);
    for (auto& [sent, told] : std::exchange(under_way_, {})) {
      if (random_.chance(loss_percent)) {
        client_.queue.on_silence(sent);
        if (random_.chance(50)) // Otherwise it is only very late.
          continue;
      }
      if (!told && !random_.chance(2 * loss_percent))
        told = client_.arrive(sent);
      if (told && !random_.chance(6 * loss_percent))
        client_.queue.on_outcome(sent, *told, client_.now);
      else
        under_way_.emplace_back(sent, told);
    }
  }

private:
  deferred_client& client_;
  rng& random_;
  std::vector<std::pair<session_queue::attempt, std::optional<outcome>>> under_way_;
};

} // namespace

TEST_CASE("a deferred call keeps its actor's later calls behind it, and other actors go on") {
  deferred_client client;
  client.waiting_actors = {"slow"};
  for (const auto* actor : {"slow", "other", "slow"})
    client.add(actor);
  client.pass(1s);
  for (const auto* actor : {"slow", "other"})
    client.add(actor);
  client.pass(1s);
  CHECK(client.executed["other"] == call_numbers{1, 4});
  CHECK((client.is(1, call_ending::ok) && client.is(4, call_ending::ok)));
  CHECK_FALSE((client.answers[0] || client.answers[2] || client.answers[3]));
  CHECK_FALSE(client.queue.is_empty());

  client.waiting_actors.clear();
  client.add("slow");
  client.pass(1s);
  CHECK(client.executed["slow"] == call_numbers{0, 2, 3, 5});
  CHECK(client.is(5, call_ending::ok));
  CHECK(client.queue.is_empty());
}

TEST_CASE("more deferred calls than a session's window don't hold up another actor") {
  deferred_client client;
  client.waiting_actors = {"slow"};
  for (int i = 0; i < 1000; ++i)
    client.add("slow");
  const auto other = client.add("other");
  client.pass(1s);
  CHECK(client.is(other, call_ending::ok));

  const auto used = client.sequences_used();
  client.pass(10s);
  CHECK(client.sequences_used() - used < 100); // Only the first is repeated, with pauses.

  client.waiting_actors.clear();
  client.pass(1s);
  CHECK(client.executed["slow"].size() == 1000);
  CHECK(std::ranges::is_sorted(client.executed["slow"]));
}

TEST_CASE("a deferred call is not executed at its deadline, and never afterwards") {
  deferred_client client;
  client.waiting_actors = {"slow"};
  const auto first = client.add("slow", 1s);
  const auto patient = client.add("slow");
  const auto last = client.add("slow", 1s);
  client.pass(990ms);
  CHECK_FALSE((client.answers[first] || client.answers[last]));
  client.pass(10ms);
  for (const auto number : {first, last}) {
    REQUIRE(client.is(number, call_ending::rejected));
    CHECK(client.answers[number]->code == errc::machine_busy);
    CHECK(client.answers[number]->reason == "slow");
  }
  client.waiting_actors.clear();
  client.pass(1s);
  CHECK(client.executed["slow"] == call_numbers{patient});
  CHECK(client.queue.is_empty());
}

TEST_CASE("a deferred call whose repetition gets no answer is unknown at its deadline") {
  deferred_client client;
  client.waiting_actors = {"slow"};
  const auto repeated = client.add("slow", 1s);
  const auto behind = client.add("slow", 1s);
  client.pass(500ms);
  for (int i = 0; i < 50; ++i)
    client.tick();
  CHECK(client.is(repeated, call_ending::unknown));
  CHECK(client.is(behind, call_ending::rejected));
}

TEST_CASE("the calls that wait for their actor are not executed when the queue is abandoned") {
  deferred_client client;
  client.waiting_actors = {"slow"};
  client.add("slow");
  client.add("slow");
  client.pass(500ms);
  client.queue.abandon({errc::stopping, {}});
  CHECK((client.is(0, call_ending::rejected) && client.is(1, call_ending::rejected)));
}

TEST_CASE("through deferrals, losses and deadlines, an actor's calls run once and in order") {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    rng random{seed};
    deferred_client client;
    lossy_network network{client, random};
    const auto any_actor = [&] { return std::to_string(random.below(3)); };
    for (int step = 0; step < 300; ++step) {
      if (const auto actor = any_actor(); random.chance(30))
        client.add(actor, random.chance(70) ? 1h : 10ms * static_cast<int>(random.below(30)));
      if (const auto actor = any_actor();
          random.chance(10) && client.waiting_actors.erase(actor) == 0)
        client.waiting_actors.insert(actor);
      network.tick(seed % 10);
    }
    client.waiting_actors.clear();
    for (int step = 0; step < 100; ++step)
      network.tick(0);
    REQUIRE(client.queue.is_empty());

    std::set<size_t> all;
    for (const auto& [actor, numbers] : client.executed) {
      REQUIRE((std::ranges::adjacent_find(numbers, std::greater_equal{}) == numbers.end()));
      all.insert(numbers.begin(), numbers.end());
    }
    for (size_t number = 0; number < client.answers.size(); ++number) {
      CAPTURE(number);
      REQUIRE((client.is(number, all.contains(number) ? call_ending::ok : call_ending::rejected)
               || client.is(number, call_ending::unknown)));
    }
  }
}

} // namespace outcomes_test
