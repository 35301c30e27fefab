#include "actors/workers/wake_bundle.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"
#include "tests/support/live_cluster.hpp"

#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>

#include <doctest/doctest.h>

#include <atomic>
#include <chrono>
#include <memory>
#include <thread>

namespace caucus::testing {

namespace {

using namespace std::chrono_literals;

/// Counts the numbers it is sent.
caf::behavior counter(caf::event_based_actor*, std::shared_ptr<std::atomic<uint64_t>> sum) {
  return {[sum](uint64_t x) { sum->fetch_add(x); }};
}

struct counters {
  explicit counters(size_t n) {
    // Lazy: they sleep until their first message, and only a sleeping actor goes to the waker.
    for (size_t i = 0; i < n; ++i)
      actors.push_back(system.spawn<caf::lazy_init>(counter, sum));
  }
  ~counters() {
    for (auto& x : actors)
      caf::anon_send_exit(x, caf::exit_reason::user_shutdown);
  }

  void send_all(spelling::run_queue* waker) {
    for (auto& x : actors)
      x->enqueue(spelling::element(nullptr, caf::make_message_id(), uint64_t{1}), waker);
  }
  [[nodiscard]] bool reaches(uint64_t wanted) const {
    return live_cluster::wait_until([&] { return *sum == wanted; });
  }

  caf::actor_system_config config;
  caf::actor_system system{config};
  std::shared_ptr<std::atomic<uint64_t>> sum = std::make_shared<std::atomic<uint64_t>>(0);
  std::vector<caf::actor> actors;
};

} // namespace

TEST_CASE("every actor of a bundle runs, however many there are") {
  for (size_t n : {1, 2, 3, 64, 65, 500}) {
    CAPTURE(n);
    counters all{n};
    {
      wake_bundle wakes{all.system};
      all.send_all(&wakes);
    }
    CHECK(all.reaches(n));
  }
}

TEST_CASE("an actor that blocks does not delay the others of its bundle") {
  counters all{10};
  std::atomic<bool> has_seen_all{false};
  const auto wait_for_all = [](caf::event_based_actor*, const counters* others,
                               std::atomic<bool>* seen) -> caf::behavior {
    return {[=](uint64_t) { *seen = others->reaches(10); }};
  };
  const auto slow = all.system.spawn<caf::lazy_init>(wait_for_all, &all, &has_seen_all);
  {
    wake_bundle wakes{all.system};
    slow->enqueue(spelling::element(nullptr, caf::make_message_id(), uint64_t{1}), &wakes);
    all.send_all(&wakes);
  }
  caf::scoped_actor self{all.system};
  caf::anon_send_exit(slow, caf::exit_reason::user_shutdown);
  self->wait_for(slow);
  CHECK(has_seen_all);
}

TEST_CASE("a bundle is handed over even if the batch throws") {
  counters all{3};
  try {
    wake_bundle wakes{all.system};
    all.send_all(&wakes);
    throw std::runtime_error{"the machine failed"};
  } catch (const std::runtime_error&) {
  }
  CHECK(all.reaches(3));
}

TEST_CASE("a slow batch does not delay its first answers") {
  counters all{5};
  wake_bundle wakes{all.system};
  all.send_all(&wakes);
  CHECK(live_cluster::wait_until([&] { // Though the bundle still exists.
    wakes.hand_over_if_late();
    return *all.sum == 5;
  }));
}

} // namespace caucus::testing
