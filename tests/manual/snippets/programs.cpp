// Uses of a node and of handles that the pages for developers show. This file is compiled, but
// never run.

#include "tests/unit/examples/counter.hpp"

#include <caf/event_based_actor.hpp>
#include <caf/io/middleman.hpp>
#include <caf/scoped_actor.hpp>
#include <caucus/config.hpp>
#include <caucus/connect.hpp>
#include <caucus/network_setup.hpp>
#include <caucus/node_connector.hpp>
#include <caucus/node_environment.hpp>
#include <ctime>
#include <iostream>

// Consistency, subscriptions and listeners.

void read_with_other_consistency(const counter_actor& counter) {
  counter_actor leased = caucus::reading(counter, caucus::consistency::lease);
  counter_actor recent =
    caucus::reading(counter, caucus::consistency::bounded, std::chrono::seconds{5});
}

caucus::query_listener<int64_t>::behavior_type print_count() {
  return {[](caf::update_atom, int64_t count) { std::cout << count << '\n'; },
          [](caf::update_atom, const caf::error& error) { std::cerr << to_string(error) << '\n'; }};
}

void subscribe_to_count(caf::actor_system& system, const counter_actor& counter) {
  caucus::subscription subscription =
    caucus::subscribe(counter, system.spawn(print_count), caf::get_atom_v);
}

caucus::group_listener::behavior_type print_role(caucus::group_listener::pointer) {
  return {[](const caucus::group_changed& status) { std::cout << status.role << '\n'; }};
}

void listen_to_group(caf::actor_system& system, const caucus::result<caucus::node>& node) {
  caucus::group_listener listener = system.spawn(print_role);
  if (auto group = node->group("counter"))
    caf::anon_send(*group, listener);
}

// Placed groups and members.

void use_placed_groups(caucus::result<caucus::node>& node) {
  if (auto offered = node->offer("tally", make_counter()); !offered)
    std::cerr << to_string(offered.reason()) << '\n';

  caucus::result<counter_actor> orders = node->begin_group<counter_actor>("tally/orders");
  if (!orders)
    std::cerr << to_string(orders.reason()) << '\n';

  caucus::result<counter_actor> found = node->find_group<counter_actor>("tally/orders");

  const caucus::group_options options{.replicas = 5,
                                      .nodes = {caucus::node_id{2}, caucus::node_id{7}},
                                      .settings = {{"snapshot-entries", 1000}}};
  auto payments = node->begin_group<counter_actor>("tally/payments", options);
}

void add_members(caf::actor_system& system, caucus::result<caucus::node>& node) {
  using kind = caucus::member_change_kind;
  caf::scoped_actor self{system};
  for (const auto& change : {caucus::member_change{kind::update, 1, "host1:7101"},
                             caucus::member_change{kind::add, 2, "host2:7101"},
                             caucus::member_change{kind::add, 3, "host3:7101"}})
    self
      ->request(*node->group("counter"), std::chrono::seconds{10},
                caucus::change_members{.changes = {change}})
      .receive(
        [](const caucus::outcome& outcome) {
          const bool is_done = outcome.kind == caucus::outcome_kind::committed;
          std::cout << (is_done ? "done" : outcome.detail) << '\n';
        },
        [&](const caf::error& error) { std::cerr << caucus::render(system, error) << '\n'; });
}

// Programs without a node.

namespace client {

void caf_main(caf::actor_system& system, const caucus::config&) {
  const std::vector<std::string> nodes{"host1:7101", "host2:7101", "host3:7101"};
  const auto visits = caucus::connect_actors<counter_actor>(system, "visits", nodes);
  caf::scoped_actor self{system};
  self->request(visits["/index"], caf::infinite, caf::add_atom_v, int64_t{1})
    .receive([](int64_t count) { std::cout << count << '\n'; },
             [&](const caf::error& error) { std::cerr << caucus::render(system, error) << '\n'; });
}

void connect_to_groups(caf::actor_system& system, const std::vector<std::string>& nodes) {
  auto counter = caucus::connect<counter_actor>(system, "counter", nodes);     // spawn_replicated
  auto orders = caucus::connect<counter_actor>(system, "tally/orders", nodes); // A placed group.
}

void publish(caf::actor_system& system, const counter_actor& counter) {
  auto port = system.middleman().publish(counter, 7401, nullptr, true);
  if (!port)
    std::cerr << caucus::render(system, port.error()) << '\n';
}

void connect_to_published(caf::actor_system& system) {
  auto counter = caucus::connect<counter_actor>(system, {"host1:7401", "host2:7401", "host3:7401"});
  auto group = system.middleman().remote_actor<caucus::group_actor>("host1", 7401);
}

void use_connector(caf::actor_system& system) {
  auto connector = system.spawn<caucus::node_connector, caf::detached>(
    system.message_types<caucus::group_actor>(), std::chrono::seconds{1});
  caucus::group_actor group;
  caf::scoped_actor self{system};
  self->request(connector, caf::infinite, caucus::connect_to{{"host1", 7401}})
    .receive(
      [&](const caf::strong_actor_ptr& found) {
        group = caf::actor_cast<caucus::group_actor>(found);
      },
      [&](const caf::error& error) { std::cerr << caucus::render(system, error) << '\n'; });

  // If the node stops answering, drop the connection. The next connect_to makes a new one.
  self->send(connector, caucus::disconnect_from{{"host1", 7401}});
}

} // namespace client

// A program's own HTTP pages.

void serve_hello(caucus::result<caucus::node>& node) {
  auto mounted = node->serve_http("/hello", [](const caucus::http::exchange_ptr& exchange) {
    exchange->answer({.type = "text/plain", .body = "hello\n"});
  });
  if (!mounted) // For example, the path is already in use.
    std::cerr << to_string(mounted.reason()) << '\n';
}

void answer_with_count(caf::event_based_actor* self, const counter_actor& counter,
                       const caucus::http::exchange_ptr& exchange) {
  const auto answer = [exchange](unsigned status, const std::string& text) {
    exchange->answer({.status = status, .type = "text/plain", .body = text + "\n"});
  };
  self->request(counter, caf::infinite, caf::get_atom_v)
    .then([=](int64_t count) { answer(200, std::to_string(count)); },
          [=](const caf::error& error) { answer(503, caucus::render(self->system(), error)); });
}

void serve_count(caf::actor_system& system, caucus::result<caucus::node>& node) {
  const counter_actor counter = node->spawn_replicated("counter", make_counter());
  const auto handler = [&system, counter](const caucus::http::exchange_ptr& exchange) {
    system.spawn(answer_with_count, counter, exchange);
  };
  if (auto mounted = node->serve_http("/count", handler); !mounted)
    std::cerr << to_string(mounted.reason()) << '\n';
}

// A node in an existing application.

class shop_config : public caf::actor_system_config {
public:
  shop_config() { caucus::setup(*this); }
};

int start_in_application(caf::actor_system& system) {
  caucus::node_options options;
  options.id = caucus::node_id{1};
  options.members = *caucus::parse_members("1=host1:7101,2=host2:7101,3=host3:7101");
  options.data_directory = "/var/lib/shop/caucus";
  auto node = caucus::node::start(system, options);
  if (!node) {
    std::cerr << to_string(node.reason()) << '\n';
    return 1;
  }
  counter_actor counter = node->spawn_replicated("counter", make_counter());
  return 0;
}

class warning_logger final : public caucus::logger {
public:
  bool enabled(caucus::log_level level) const noexcept override {
    return level >= caucus::log_level::warning;
  }
  void write(caucus::log_level, std::string_view line) override {
    std::clog << "caucus: " + std::string{line} + "\n";
  }
};

void start_with_environment(caf::actor_system& system, const caucus::config& config) {
  auto environment = caucus::make_production_environment(std::make_shared<warning_logger>());
  environment->wall_clock_ns = [] { return std::time(nullptr) * 1'000'000'000; }; // Whole seconds.

  auto options = config.node(); // From the command line and the configuration file.
  auto node = options ? caucus::node::start(system, *options, environment) : options.reason();
  if (!node)
    std::cerr << to_string(node.reason()) << '\n';
}
