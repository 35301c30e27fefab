// Watchers that come and go while the store is written, compacted and restarted. CAUCUS_SEEDS: how
// many runs.

#include "base/rng.hpp"
#include "tests/unit/kv/watched_store.hpp"

#include <cstdlib>

namespace kv {

namespace {

using namespace std::chrono_literals;
using event_list = std::vector<std::pair<int64_t, std::string>>;

constexpr auto history_time = 8s;

/// A client that resumes after the last revision that it was told.
struct resuming_watcher {
  interval keys;
  int64_t told = 1;
  event_list events{};
  std::shared_ptr<recording_sink> stream{};
  std::chrono::milliseconds away{};

  void read() {
    for (const auto& message :
         stream ? std::exchange(stream->messages, {}) : std::vector<watch_reply>{}) {
      REQUIRE_FALSE(message.is_canceled);
      for (const auto& event : message.events)
        events.emplace_back(event.now->modified, event.now->key);
      if (!message.is_created)
        told = message.revision;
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
      act();
      pass(100ms * random_.below(10));
    }
    stay_quiet(3s);
    for (const auto& watcher : watchers_) {
      auto expected = all_;
      std::erase_if(expected, [&](const auto& x) { return !watcher.keys.contains(x.second); });
      REQUIRE(watcher.events == expected);
    }
    CHECK(store_.ask<store_about>(about_atom_v).compacted > 0);
    return resumptions_;
  }

private:
  std::string some_key() { return "key " + std::to_string(random_.below(100)); }

  void act() {
    switch (random_.below(10)) {
      case 0: return write_much();
      case 1: return store_.send(erase_request{.key = some_key(), .range_end = some_key()});
      case 2: // As far as it is fair to the watchers.
        return store_.send(compact_atom_v,
                           std::min({watchers_[0].told, watchers_[1].told, watchers_[2].told}) + 1);
      case 3: return restart_or_crash();
      case 4: return random_.chance(40) ? stay_quiet(2 * history_time) : void();
      case 5:
      case 6:
        if (auto& leaving = watchers_[random_.below(3)]; leaving.stream)
          leaving.stream->disconnect();
        return;
      default: return store_.send(put_request{.key = some_key()});
    }
  }

  void write_much() {
    transaction all;
    for (int i = 0; i < 100; ++i) {
      all.success.emplace_back().kind = operation::kind::put;
      all.success.back().put = {.key = "key " + std::to_string(i)};
    }
    store_.send(std::move(all));
  }

  void restart_or_crash() {
    if (down_ != 0)
      return store_.start(std::exchange(down_, 0));
    down_ = 1 + random_.below(3);
    store_.crash(down_);
  }

  void stay_quiet(std::chrono::milliseconds time) {
    for (auto& watcher : watchers_)
      resume(watcher);
    pass(time);
  }

  void resume(resuming_watcher& watcher) {
    watcher.read();
    if (watcher.stream)
      return;
    auto node = 1 + random_.below(3);
    node = node == down_ ? node % 3 + 1 : node;
    watcher.stream = store_.watch(node, {watch_create{.keys = watcher.keys,
                                                      .start_revision = watcher.told + 1,
                                                      .wants_progress = true}});
    ++resumptions_;
  }

  void pass(std::chrono::milliseconds time) {
    for (; time > 0ms; time -= 100ms) {
      store_.nodes.advance(100ms);
      note_changes();
      for (auto& watcher : watchers_) {
        watcher.read();
        watcher.away = watcher.stream ? 0ms : watcher.away + 100ms;
        if (watcher.away >= history_time - 200ms || random_.chance(2))
          resume(watcher);
      }
    }
  }

  /// From the replicas themselves.
  void note_changes() {
    for (const auto& found : store_.read_each(known_ + 1))
      for (const auto& [revision, changes] : found.changes) {
        if (revision != known_ + 1)
          continue;
        known_ = revision;
        for (const auto& one : changes)
          all_.emplace_back(revision, one.key());
      }
  }

  watched_store store_;
  caucus::rng random_;
  std::vector<resuming_watcher> watchers_{
    {interval_of("key", "kez")}, {interval_of("key 7", "")}, {interval_of("idle", "")}};
  event_list all_;
  int64_t known_ = 1;
  uint64_t down_ = 0;
  int resumptions_ = 0;
};

} // namespace

TEST_CASE("a watcher that resumes at any node gets every event once and in order") {
  const auto* wanted = std::getenv("CAUCUS_SEEDS");
  const uint64_t seeds = wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : 20;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    CHECK(resumption_run{seed}.run() > 3);
  }
}

} // namespace kv
