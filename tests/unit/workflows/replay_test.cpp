#include "tests/unit/data/lone_shard.hpp"
#include "tests/unit/workflows/scripted.hpp"

namespace workflow_test::replay {

namespace {

using namespace data_test;

/// Functions that are dropped in the middle of a step must destroy their variables.
const auto alive = std::make_shared<int>();
uint64_t runs = 0;

caucus::step<int32_t> any_step(steps& run, int32_t& last_number) {
  if (run.random() % 3 == 0)
    return run.signal<&scripted::number>(std::chrono::milliseconds{run.random() % 400});
  return note(run, ++last_number);
}

uint32_t any_statement(steps& run, int32_t& last_number, uint64_t choice) {
  std::vector<caucus::step<int32_t>> some;
  for (auto count = 1 + run.random() % 3; count > 0; --count)
    some.push_back(any_step(run, last_number));
  if (choice == 0)
    return static_cast<uint32_t>(run.first(some).wait());
  if (choice == 1)
    return static_cast<uint32_t>(run.first(some.back(), run.sleep(20ms)).wait());
  if (choice == 2)
    return static_cast<uint32_t>(run.all(some).wait().back());
  return static_cast<uint32_t>(some.front().outcome().wait().value());
}

/// Its course depends on the outcomes, on their order and on their times.
reply<int32_t> generated(steps& run, int32_t statements) {
  const std::vector held{alive};
  ++runs;
  int32_t last_number = 0;
  uint64_t hash = run.random();
  for (int32_t i = 0; i < statements; ++i) {
    try {
      const auto value = any_statement(run, last_number, hash % 4);
      hash = rng::mix(hash + value + static_cast<uint64_t>(run.time().time_since_epoch().count()));
    } catch (const step_failure&) {
      if (run.random() % 4 == 0)
        throw;
    }
  }
  return static_cast<int32_t>(hash % 1000);
}

/// Two shards with one log. One of them loses its cache before each decision. The test is the
/// receiver of their messages.
class twin_shards {
public:
  explicit twin_shards(uint64_t seed) : random_{seed} {
    for (auto* shard : {&cached_, &replaying_}) {
      shard->now.wall_ns += static_cast<int64_t>(seed);
      shard->switch_to(table_for<scripted>());
    }
    send<workflow_start<scripted>>(static_cast<int32_t>(1 + random_.below(25)));
  }

  std::string run_to_end() {
    std::string status = "running";
    for (int turn = 0; turn < 10'000 && (status == "running" || status == "compensating"); ++turn) {
      take_turn();
      REQUIRE(cached_.machine->digest() == replaying_.machine->digest());
      status = messaging::decode<std::string>(cached_.send<workflow_status<scripted>>("w").value());
    }
    CHECK(cached_.export_all() == replaying_.export_all());
    CHECK(cached_.dead_letters().empty());
    CHECK(undone_
          == (status == "completed"
                ? std::vector<int32_t>{}
                : std::vector<int32_t>{succeeded_.rbegin(), succeeded_.rend()}));
    return status;
  }

  uint64_t runs_with_cache = 0;

private:
  template <auto Message, class... Args>
  void send(const Args&... args) {
    REQUIRE(cached_.send<Message>("w", args...) == replaying_.send<Message>("w", args...));
  }
  void apply(const shared_bytes& command) {
    REQUIRE(cached_.apply(command).ok());
    REQUIRE(replaying_.apply(command).ok());
  }

  void take_turn() {
    if (random_.chance(10))
      send<&scripted::number>(static_cast<int32_t>(random_.below(100)));
    if (random_.below(300) == 0)
      send<workflow_cancel<scripted>>();
    if (!asked_.empty() && random_.chance(50))
      answer_one();
    // Decisions come late, twice or never.
    if (!proposed_.empty())
      apply(shared_bytes::copy_of(
        proposed_[proposed_.size() - 1 - random_.below(std::min<size_t>(proposed_.size(), 3))]));
    collect_messages();
    replaying_.restart();
    cached_.now.wall_ns += 5'000'000;
    replaying_.now = cached_.now;
    const auto runs_before = runs;
    const auto commands = cached_.read_agenda().commands;
    runs_with_cache += runs - runs_before;
    REQUIRE(commands == replaying_.read_agenda().commands);
    proposed_.insert(proposed_.end(), commands.begin(), commands.end());
  }

  void collect_messages() {
    for (const auto& batch : cached_.outgoing().batches) {
      const auto& sent = batch.content;
      for (const auto& x : sent.messages) {
        REQUIRE(seen_.insert(x.message.content.arguments).second);
        asked_.push_back(x.message);
      }
      apply(sent.messages.empty()
              ? encode_own(commands::resolve, messaging::resolution{batch.queue, true, 1})
              : encode_own(
                commands::settle,
                messaging::settlement{
                  {batch.queue, {sent.stream, sent.first_number + sent.messages.size() - 1}}}));
    }
  }

  void answer_one() {
    std::swap(asked_[random_.below(asked_.size())], asked_.back());
    const auto number = messaging::decode<int32_t>(asked_.back().content.arguments);
    const bool fails = number > 0 && random_.chance(5);
    auto answer = fails ? asked_.back().on_error : asked_.back().on_result;
    answer.arguments +=
      fails ? messaging::encode(classes::pack({"no"})) : messaging::encode(number);
    asked_.pop_back();
    if (number < 0)
      undone_.push_back(-number);
    else if (!fails)
      succeeded_.insert(number);
    apply(
      encode_own(commands::deliver,
                 messaging::delivery{1, 0, ++answers_, {{{"binder", "w", answer}, "notes", "n"}}}));
  }

  rng random_;
  lone_shard cached_{table_for<scripted>()};
  lone_shard replaying_{table_for<scripted>(), 4096};
  std::vector<std::string> proposed_;
  std::vector<handlers::addressed_message> asked_;
  std::set<std::string> seen_;
  std::set<int32_t> succeeded_;
  std::vector<int32_t> undone_;
  uint64_t answers_ = 0;
};

} // namespace

TEST_SUITE_BEGIN("workflows/replay");

TEST_CASE("generated workflows have the same journals and effects with and without the cache") {
  scripted::code = generated;
  std::set<std::string> ends;
  uint64_t runs_with_cache = 0;
  for (uint64_t seed = 1; seed <= 150; ++seed) {
    CAPTURE(seed);
    twin_shards twins{seed};
    ends.insert(twins.run_to_end());
    runs_with_cache += twins.runs_with_cache;
  }
  CHECK(ends == std::set<std::string>{"cancelled", "completed", "failed"});
  CHECK(4 * runs_with_cache < runs);
  CHECK(alive.use_count() == 1);
}

TEST_CASE("a long workflow that fits into the node's memory isn't replayed for each step") {
  scripted::code = [](steps& run, int32_t count) -> reply<int32_t> {
    ++runs;
    for (int32_t i = 0; i < count; ++i)
      run.sleep(1ms).wait();
    return count;
  };
  lone_shard shard{table_for<scripted>(), uint64_t{64} << 20};
  shard.switch_to(table_for<scripted>());
  const auto runs_before = runs;
  constexpr int workflows = 18;
  for (int i = 0; i < workflows; ++i)
    REQUIRE(shard.send<workflow_start<scripted>>(std::to_string(i), 300));
  for (int turn = 0; turn < 1000; ++turn) {
    shard.now.wall_ns += 5'000'000;
    for (const auto& command : shard.read_agenda().commands)
      REQUIRE(shard.apply(shared_bytes::copy_of(command)).ok());
  }
  CHECK(messaging::decode<std::string>(shard.send<workflow_status<scripted>>("0").value())
        == "completed");
  CHECK(runs - runs_before < 700); // A sleeper isn't cached while its journal is short.
}

TEST_CASE("a message whose receiver is lost pauses its workflow") {
  scripted::code = [](steps& run, int32_t number) -> reply<int32_t> {
    return note(run, number).wait();
  };
  lone_shard shard{table_for<scripted>()};
  shard.switch_to(shard.table);
  REQUIRE(shard.send<workflow_start<scripted>>("w", 1));
  shard.pass(1ms);
  shard.resolve_all();
  const auto batch = shard.outgoing().batches.at(0);
  REQUIRE(
    shard
      .apply(encode_own(commands::resolve, messaging::resolution{batch.queue, false, 0, batch.end}))
      .ok());
  shard.deliver_to(shard);
  shard.restart();
  CHECK(shard.send<workflow_status<scripted>>("w") == messaging::encode(std::string{"paused"}));
  CHECK(shard.gauge().troubled_workflows == 1);
  REQUIRE(shard.order(actor_action::erase, "w").ok());
  CHECK(shard.gauge().troubled_workflows == 0);
}

TEST_SUITE_END();

} // namespace workflow_test::replay
