#include "caucus/config.hpp"
#include "caucus/connect.hpp"
#include "caucus/node_environment.hpp"
#include "testing/disk/memory_directory.hpp"
#include "tests/unit/classes/purse.hpp"

#include <future>

namespace class_tests {

TEST_CASE("plain threads call, follow and wait for actors, on a node and through connect") {
  caucus::config config;
  caf::actor_system system{config};
  caucus::testing::memory_disk disk;
  const auto environment = caucus::make_production_environment();
  environment->open_directory = [&](const caucus::node_options&) { return disk.open(); };
  environment->open_event_log =
    [](const caucus::node_options&) -> caucus::result<std::unique_ptr<caucus::event_log>> {
    return caucus::error{caucus::errc::io_failed, "not needed"};
  };
  auto options = *config.node();
  options.listen = {"127.0.0.1", 0};
  auto node = caucus::node::start(system, options, environment);
  REQUIRE(node);
  REQUIRE(node->offer_actors<purse>());
  const std::vector addresses{to_string(node->peer_endpoint())};
  const std::vector actors{node->actor<purse>("alice"), node->spawn_replicated<purse>("own"),
                           caucus::connect_actors<purse>(system, addresses, 60s)["alice"],
                           caucus::connect<purse>(system, "own", addresses, 60s)};
  REQUIRE(actors.front().call<&purse::add>(0));

  std::vector<std::future<std::string>> threads;
  threads.reserve(actors.size());
  for (const auto& actor : actors)
    threads.push_back(std::async(std::launch::async, [actor] {
      std::promise<void> is_complete;
      const auto updates = actor.subscribe<&purse::show>([&](const auto& x) {
        if (x && x->cents == 100)
          is_complete.set_value();
      });
      for (int i = 0; i < 50; ++i)
        *actor.call<&purse::add>(1);
      is_complete.get_future().wait();
      const auto code = std::make_shared<std::promise<std::string>>();
      actor.send<&purse::pay>("bob", 101).then([code](const auto& x) {
        code->set_value(x.code());
      });
      return code->get_future().get();
    }));
  for (auto& thread : threads)
    CHECK(thread.get() == "low_balance");
  node->stop();
  CHECK(actors.front().call<&purse::add>(1).is_not_executed());
}

} // namespace class_tests
