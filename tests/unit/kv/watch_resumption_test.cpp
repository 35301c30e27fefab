// Tests watchers that disconnect and resume while the store is written, compacted and restarted.
// CAUCUS_SEEDS sets the number of runs.

#include "base/rng.hpp"
#include "tests/unit/kv/watched_store.hpp"

#include <cstdlib>

namespace kv {

namespace {

using namespace std::chrono_literals;
using event_list = std::vector<std::pair<int64_t, std::string>>;

constexpr auto history_time = 8s;

/// A client that resumes its watch after the last revision that it received.
struct resuming_watcher {
  interval keys;
  int64_t last_revision = 1;
  event_list events{};
  std::shared_ptr<recording_sink> stream{};
  std::chrono::milliseconds disconnected_for{};

  void read() {
    for (const auto& message :
         stream ? std::exchange(stream->messages, {}) : std::vector<watch_reply>{}) {
      REQUIRE_FALSE(message.is_canceled);
      for (const auto& event : message.events)
        events.emplace_back(event.current->modified, event.current->key);
      if (!message.is_created)
        last_revision = message.revision;
    }
    if (stream && stream->is_over())
      stream = nullptr;
  }
};

class resumption_run {
public:
  explicit resumption_run(uint64_t seed)
    : store_{{.history_ms = std::chrono::milliseconds{history_time}.count()}, {}, seed},
      random_{seed} {}

  /// @returns how often a watcher has resumed.
  int run() {
    for (int step = 0; step < 60; ++step) {
      take_random_step();
      advance(100ms * random_.below(10));
    }
    stay_quiet(3s);
    for (const auto& watcher : watchers_) {
      auto expected = expected_events_;
      std::erase_if(expected,
                    [&](const auto& event) { return !watcher.keys.contains(event.second); });
      REQUIRE(watcher.events == expected);
    }
    CHECK(store_.ask<store_about>(about_atom_v).compacted > 0);
    return resumptions_;
  }

private:
  std::string random_key() { return "key " + std::to_string(random_.below(100)); }

  void take_random_step() {
    switch (random_.below(10)) {
      case 0: return write_many_keys();
      case 1: return store_.send(erase_request{.key = random_key(), .range_end = random_key()});
      case 2: // Compacts only revisions that all watchers have received.
        return store_.send(compact_atom_v,
                           std::min({watchers_[0].last_revision, watchers_[1].last_revision,
                                     watchers_[2].last_revision})
                             + 1);
      case 3: return restart_or_crash();
      case 4: return random_.chance(40) ? stay_quiet(2 * history_time) : void();
      case 5:
      case 6:
        if (auto& leaving = watchers_[random_.below(3)]; leaving.stream)
          leaving.stream->disconnect();
        return;
      default: return store_.send(put_request{.key = random_key()});
    }
  }

  void write_many_keys() {
    transaction txn;
    for (int i = 0; i < 100; ++i) {
      txn.success.emplace_back().kind = operation::kind::put;
      txn.success.back().put = {.key = "key " + std::to_string(i)};
    }
    store_.send(std::move(txn));
  }

  void restart_or_crash() {
    if (crashed_node_ != 0)
      return store_.start(std::exchange(crashed_node_, 0));
    crashed_node_ = 1 + random_.below(3);
    store_.crash(crashed_node_);
  }

  void stay_quiet(std::chrono::milliseconds time) {
    for (auto& watcher : watchers_)
      resume(watcher);
    advance(time);
  }

  void resume(resuming_watcher& watcher) {
    watcher.read();
    if (watcher.stream)
      return;
    auto node = 1 + random_.below(3);
    node = node == crashed_node_ ? node % 3 + 1 : node;
    watcher.stream = store_.watch(node, {watch_create{.keys = watcher.keys,
                                                      .start_revision = watcher.last_revision + 1,
                                                      .wants_progress = true}});
    ++resumptions_;
  }

  void advance(std::chrono::milliseconds time) {
    for (; time > 0ms; time -= 100ms) {
      store_.nodes.advance(100ms);
      record_changes();
      for (auto& watcher : watchers_) {
        watcher.read();
        watcher.disconnected_for = watcher.stream ? 0ms : watcher.disconnected_for + 100ms;
        if (watcher.disconnected_for >= history_time - 200ms || random_.chance(2))
          resume(watcher);
      }
    }
  }

  /// Reads the expected events directly from the replicas.
  void record_changes() {
    for (const auto& answer : store_.read_each(recorded_revision_ + 1))
      for (const auto& [revision, changes] : answer.changes) {
        if (revision != recorded_revision_ + 1)
          continue;
        recorded_revision_ = revision;
        for (const auto& key_change : changes)
          expected_events_.emplace_back(revision, key_change.key());
      }
  }

  watched_store store_;
  caucus::rng random_;
  std::vector<resuming_watcher> watchers_{
    {interval_of("key", "kez")}, {interval_of("key 7", "")}, {interval_of("idle", "")}};
  event_list expected_events_;
  int64_t recorded_revision_ = 1;
  uint64_t crashed_node_ = 0;
  int resumptions_ = 0;
};

} // namespace

TEST_CASE("a watcher that resumes at any node gets every event once and in order") {
  const auto* setting = std::getenv("CAUCUS_SEEDS");
  const uint64_t seeds = setting != nullptr ? std::strtoull(setting, nullptr, 10) : 20;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    CHECK(resumption_run{seed}.run() > 3);
  }
}

} // namespace kv
