// An idle actor that handles messages on the thread of their sender.

#include "actors/interfaces/interfaces.hpp"
#include "actors/workers/on_worker.hpp"
#include "tests/support/live_cluster.hpp"

#include <caf/actor_system_config.hpp>
#include <doctest/doctest.h>

#include <thread>

namespace caucus::testing {

namespace {

/// Any message with two numbers will do: the peer is its sender, the ticket its sequence number.
using numbered_message = node_drop_peer;
using order_actor = one_way_actor<numbered_message, node_stopping>;

constexpr uint64_t poison = ~uint64_t{0};

struct seen_order {
  std::array<uint64_t, 3> next{}; ///< By sender. Unguarded: only one thread may run the actor.
  std::atomic<uint64_t> handled{0};
  std::atomic<uint64_t> handled_by_senders{0};
  std::atomic<uint64_t> out_of_order{0};
  std::atomic<bool> has_ended{false};
};

class order_checker final : public on_worker<order_actor::base>,
                            public direct_receiver<numbered_message> {
public:
  order_checker(caf::actor_config& cfg, spelling::run_queue* home, seen_order* seen)
    : on_worker{cfg, home}, seen_{seen} {}

  order_actor::behavior_type make_behavior() override {
    return {[this](const numbered_message& x) { note(x); }, [this](node_stopping) { quit(); }};
  }
  void on_exit() override { seen_->has_ended = true; }

  bool try_claim_for(const numbered_message&) override { return try_claim(); }
  void handle_claimed(numbered_message& x) noexcept override {
    run_claimed([&] {
      if (x.ticket == poison)
        throw std::runtime_error{"told to throw"};
      ++seen_->handled_by_senders;
      note(x);
    });
  }

private:
  void note(const numbered_message& x) {
    seen_->out_of_order += x.ticket == seen_->next.at(x.peer.value())++ ? 0 : 1;
    ++seen_->handled;
  }

  seen_order* seen_;
};

struct claims_fixture {
  claims_fixture() {
    thread.start();
    caf::actor_config actor_config{thread.home()};
    actor = caf::actor_cast<order_actor>(
      system.spawn_class<order_checker, caf::no_spawn_options>(actor_config, thread.home(), &seen));
    address = {actor, true};
  }
  ~claims_fixture() {
    caf::anon_send(actor, node_stopping{});
    CHECK(live_cluster::wait_until([this] { return seen.has_ended.load(); }));
    thread.stop();
  }
  claims_fixture(const claims_fixture&) = delete;
  claims_fixture& operator=(const claims_fixture&) = delete;

  order_checker& claim() {
    auto& checker = dynamic_cast<order_checker&>(*caf::actor_cast<caf::abstract_actor*>(actor));
    REQUIRE(live_cluster::wait_until([&] { return checker.try_claim(); }));
    return checker;
  }

  seen_order seen;
  caf::actor_system_config config;
  caf::actor_system system{config};
  worker thread{system, "test"};
  order_actor actor;
  direct_address<order_actor, numbered_message> address;
};

} // namespace

TEST_CASE_FIXTURE(claims_fixture, "what is sent to a claimed actor waits, and is handled later") {
  auto& checker = claim();
  address.deliver({node_id{0}, 1});
  CHECK(seen.handled == 0);
  numbered_message first{node_id{0}, 0};
  checker.handle_claimed(first);
  REQUIRE(live_cluster::wait_until([this] { return seen.handled == 2; }));
  CHECK(seen.handled_by_senders == 1);
  CHECK(seen.out_of_order == 0);
}

TEST_CASE_FIXTURE(claims_fixture, "each sender's messages keep their order, whoever handles them") {
  constexpr uint64_t each = 20'000;
  {
    std::vector<std::jthread> senders;
    for (uint64_t id = 0; id < seen.next.size(); ++id)
      senders.emplace_back([this, id] {
        for (uint64_t i = 0; i < each; ++i) {
          address.deliver({node_id{id}, i});
          if (i % 64 == 0)
            std::this_thread::yield(); // Lets the worker empty the mailbox now and then.
        }
      });
  }
  REQUIRE(live_cluster::wait_until([this] { return seen.handled == each * seen.next.size(); }));
  CHECK(seen.out_of_order == 0);
}

TEST_CASE_FIXTURE(claims_fixture, "an exception ends the claimed actor, not its sender") {
  numbered_message deadly{node_id{0}, poison};
  claim().handle_claimed(deadly);
  CHECK(live_cluster::wait_until([this] { return seen.has_ended.load(); }));
}

} // namespace caucus::testing
