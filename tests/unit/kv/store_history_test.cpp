// Records what clients of the store see during crashes and partitions, and checks the history with
// the simulator's linearizability checker. CAUCUS_SEEDS sets the number of runs.

#include "apps/kv/store_actor.hpp"
#include "apps/sim/history/checker.hpp"
#include "tests/support/virtual_cluster.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdlib>

using namespace std::chrono_literals;

namespace kv {

namespace {

using caucus::sim::history::action;
using caucus::sim::history::answer;
using recorded_operation = caucus::sim::history::operation;
using verdict = enum caucus::sim::history::verdict;

/// Each of the checker's objects is a key whose value is a decimal number. 0 stands for a missing
/// key.
std::string key_of(const action& step) { return "key " + std::to_string(step.object); }
int64_t number_of(const record_ptr& entry) { return entry ? std::stoll(entry->value) : 0; }

put_request put_of(const action& step) {
  put_request put;
  put.key = key_of(step);
  put.value = std::to_string(step.argument);
  put.wants_previous = true;
  return put;
}

transaction compare_and_set(const action& step) {
  condition compare;
  compare.key = key_of(step);
  if (step.expected != 0) {
    compare.target = compare_target::value;
    compare.value = std::to_string(step.expected);
  }
  operation put;
  put.kind = operation::kind::put;
  put.put = put_of(step);
  operation read;
  read.kind = operation::kind::range;
  read.range.key = compare.key;
  return {{compare}, {put}, {read}};
}

answer result_of(const transaction_answer& result) {
  const auto& first = result.answers.front();
  if (result.has_succeeded)
    return {number_of(first.put.previous), true};
  return {first.range.records.empty() ? 0 : number_of(first.range.records.front()), false};
}

/// A cluster, clients with one operation in flight each, and the history of their results.
class recorded_run {
public:
  explicit recorded_run(uint64_t seed,
                        caucus::consistency reads = caucus::consistency::linearizable)
    : nodes_{{.seed = seed, .adjust = [](auto& options) { options.snapshot_entries = 60; }}},
      random_{caucus::rng::mix(seed)},
      reads_{reads} {
    nodes_.start_all();
    for (uint64_t id = 1; id <= 3; ++id)
      open(id);
  }
  ~recorded_run() {
    nodes_.network().heal_all();
    stores_.clear();
  }

  caucus::sim::history::judgement run(size_t operations) {
    while (history_.size() < operations) {
      if (random_.chance(5))
        inject_fault();
      if (in_flight_ < 5 && !stores_.empty())
        call();
      for (auto steps = random_.below(40); steps > 0; --steps)
        nodes_.step();
      if (random_.chance(20))
        nodes_.advance(std::chrono::milliseconds{random_.below(300)});
    }
    nodes_.network().heal_all();
    nodes_.run_until([&] { return in_flight_ == 0; }, 60s);
    std::erase_if(history_, [](const recorded_operation& op) {
      return op.client == no_client || (op.is_open() && op.what.kind == action::kind::get);
    });
    return check(history_);
  }
  [[nodiscard]] auto answered() const {
    return std::count_if(history_.begin(), history_.end(), [](auto& op) { return !op.is_open(); });
  }

private:
  static constexpr uint32_t no_client = UINT32_MAX;

  void open(uint64_t id) {
    stores_[id] =
      caucus::reading(caf::actor_cast<store_actor>(
                        nodes_.node_of(id).groups().open_replicated("store", make_store().table())),
                      reads_);
  }

  void call() {
    auto chosen = stores_.begin();
    std::advance(chosen, static_cast<std::ptrdiff_t>(random_.below(stores_.size())));
    action step{
      .kind = std::array{action::kind::get, action::kind::put, action::kind::cas}[random_.below(3)],
      .object = static_cast<uint32_t>(random_.below(3))};
    if (step.kind != action::kind::get)
      step.argument = ++last_value_;
    if (step.kind == action::kind::cas)
      step.expected = last_seen_;
    const auto index = history_.size();
    history_.push_back(
      {.client = static_cast<uint32_t>(index), .what = step, .called = ++event_count_});
    ++in_flight_;
    nodes_.system().spawn([](caf::event_based_actor* self, recorded_run* owner, size_t position,
                             const store_actor& target) { owner->ask(self, position, target); },
                          this, index, chosen->second);
  }

  void ask(caf::event_based_actor* self, size_t position, const store_actor& target) {
    const auto on_result = [this, position](const answer& result) {
      --in_flight_;
      history_[position].returned = ++event_count_;
      history_[position].told = result;
      last_seen_ = result.value;
    };
    const auto on_error = [this, position](const caf::error& error) {
      --in_flight_;
      if (caucus::is_not_executed(error)) // Drops the operation from the history.
        history_[position].client = no_client;
    };
    const auto& step = history_[position].what;
    if (step.kind == action::kind::put)
      self->request(target, caf::infinite, put_of(step))
        .then(
          [on_result](const put_answer& result) {
            on_result({number_of(result.previous), true});
          },
          on_error);
    else if (step.kind == action::kind::cas)
      self->request(target, caf::infinite, compare_and_set(step))
        .then([on_result](const transaction_answer& result) { on_result(result_of(result)); },
              on_error);
    else
      self->request(target, caf::infinite, range_query{.key = key_of(step), .range_end = {}})
        .then(
          [on_result](const range_answer& result) {
            on_result({result.records.empty() ? 0 : number_of(result.records.front()), true});
          },
          on_error);
  }

  void inject_fault() {
    const auto id = 1 + random_.below(3);
    const auto other = id % 3 + 1;
    const auto cut = [this](uint64_t a, uint64_t b) {
      nodes_.network().cut(caucus::node_id{a}, caucus::node_id{b});
    };
    switch (random_.below(5)) {
      case 0:
        if (stores_.size() == 3) { // Keeps a majority running.
          stores_.erase(id);
          nodes_.crash(id);
        }
        break;
      case 1:
        for (uint64_t stopped = 1; stopped <= 3; ++stopped)
          if (!nodes_.is_running(stopped)) {
            REQUIRE(nodes_.start(stopped).ok());
            open(stopped);
          }
        break;
      case 2: cut(id, other); break;
      case 3: // Isolates the node, which may be a leader that doesn't notice at once.
        cut(id, other);
        cut(id, other % 3 + 1);
        break;
      default: nodes_.network().heal_all();
    }
  }

  caucus::testing::virtual_cluster nodes_;
  caucus::rng random_;
  const caucus::consistency reads_;
  std::map<uint64_t, store_actor> stores_;
  std::vector<recorded_operation> history_;
  int64_t event_count_ = 0; ///< Counts calls and returns, and serves as the history's logical time.
  int64_t last_value_ = 0;
  int64_t last_seen_ = 0;
  size_t in_flight_ = 0;
};

} // namespace

TEST_CASE("puts, reads and transactions are linearizable under crashes and partitions") {
  const auto* setting = std::getenv("CAUCUS_SEEDS");
  const uint64_t seeds = setting != nullptr ? std::strtoull(setting, nullptr, 10) : 20;
  int64_t answered = 0;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    recorded_run recording{seed};
    const auto found = recording.run(200);
    CAPTURE(found.why);
    REQUIRE(found.verdict == verdict::linearizable);
    answered += recording.answered();
  }
  CHECK(answered > static_cast<int64_t>(seeds) * 100);
}

TEST_CASE("who reads a replica as it is sees old values under the same faults") {
  size_t stale = 0;
  for (uint64_t seed = 1; seed <= 20; ++seed)
    stale +=
      recorded_run{seed, caucus::consistency::local}.run(200).verdict == verdict::not_linearizable;
  CHECK(stale > 5);
}

} // namespace kv
