#include "actors/replicated/remote/host_contact.hpp"
#include "caucus/compat.hpp"
#include "caucus/network_setup.hpp"

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/io/middleman.hpp>
#include <caf/scoped_actor.hpp>
#include <doctest/doctest.h>

#include <filesystem>
#include <future>
#include <thread>

using namespace std::chrono_literals;

namespace caucus {

namespace {

/// A program with a network, and one thread for its actors.
struct networked_program {
  struct config : caf::actor_system_config {
    config() {
      spelling::load<caf::io::middleman>(*this);
      spelling::set_policy(*this, "sharing");
      spelling::set_threads(*this, 1);
      setup_network(*this);
    }
  };

  config how;
  caf::actor_system actors{how};
};

/// For an actor that keeps its thread.
struct long_work {
  std::promise<void> begin;
  std::promise<void> end;
};

/// Answers numbers; a text is work.
caf::behavior busy_echo(caf::event_based_actor*, long_work* work) {
  return {[](int32_t x) { return x; },
          [=](const std::string&) {
            work->begin.set_value();
            work->end.get_future().wait();
          }};
}

uint16_t publish(networked_program& program, const caf::actor& who) {
  const auto port = program.actors.middleman().publish(who, 0, "127.0.0.1");
  REQUIRE(port);
  return *port;
}

caf::actor reach_actor(networked_program& from, uint16_t port) {
  auto found = from.actors.middleman().remote_actor("127.0.0.1", port);
  REQUIRE(found);
  return *found;
}

bool answers(networked_program& from, const caf::actor& echo) {
  bool has_answered = false;
  caf::scoped_actor self{from.actors};
  self->request(echo, 5s, int32_t{1})
    .receive([&](int32_t) { has_answered = true; }, [](const caf::error&) {});
  return has_answered;
}

ptrdiff_t count_open_files() {
  return std::distance(std::filesystem::directory_iterator{"/proc/self/fd"}, {});
}

} // namespace

TEST_CASE("each actor system has an identity of its own, not that of its machine") {
  const auto identity_of = [](const networked_program& x) {
    constexpr size_t machine_digits = 38; // The last byte is a number that CAF counts up.
    return to_string(x.actors.node()).substr(0, machine_digits);
  };
  const networked_program one;
  const networked_program other;
  CHECK(identity_of(one) != identity_of(other));
}

TEST_CASE("an ended connection isn't mixed up with the next one, whatever the actors do") {
  long_work work;
  networked_program server;
  networked_program first;
  networked_program second;
  const auto echo = server.actors.spawn(busy_echo, &work);
  const auto port = publish(server, echo);
  const auto dead = server.actors.spawn(busy_echo, &work);
  caf::anon_send_exit(dead, caf::exit_reason::user_shutdown);
  caf::scoped_actor { server.actors } -> wait_for(dead);
  const auto port_of_dead = publish(server, dead);

  const auto before = count_open_files();
  const auto from_first = reach_actor(first, port);
  CHECK(answers(first, from_first));
  caf::anon_send(from_first, std::string{"work"});
  work.begin.get_future().wait();
  caf::anon_send(from_first, int32_t{1}); // To be read, and no thread is free for that.
  // The network itself says that this one is dead, after it has got the number.
  caf::scoped_actor { first.actors } -> wait_for(reach_actor(first, port_of_dead));
  end_connections({"127.0.0.1", port});
  const auto deadline = std::chrono::steady_clock::now() + 10s;
  while (count_open_files() > before && std::chrono::steady_clock::now() < deadline)
    std::this_thread::yield();
  REQUIRE(count_open_files() <= before);
  const auto from_second = reach_actor(second, port); // Gets the same descriptors.
  work.end.set_value();
  CHECK(answers(second, from_second));
  caf::anon_send_exit(echo, caf::exit_reason::user_shutdown);
}

} // namespace caucus
