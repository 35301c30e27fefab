// Handlers that don't come back, in a node with real threads.

#include "tests/support/live_cluster.hpp"
#include "tests/support/speed.hpp"
#include "tests/support/virtual_cluster.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace caucus::testing {

namespace {

using namespace std::chrono_literals;

/// What the test and the machines in all nodes share.
struct hanging_handlers {
  std::atomic<bool> may_end{false};
  std::atomic<int> begun{0};
  std::atomic<int> machines{0};

  void let_go() {
    may_end = true;
    may_end.notify_all();
  }
};

/// Its commands hang until the test lets them go.
class hanging_machine final : public state_machine {
public:
  explicit hanging_machine(std::shared_ptr<hanging_handlers> all) : all_{std::move(all)} {
    ++all_->machines;
  }
  ~hanging_machine() override { --all_->machines; }
  hanging_machine(const hanging_machine&) = delete;
  hanging_machine& operator=(const hanging_machine&) = delete;

  apply_result apply(const apply_context&, const shared_bytes&) override {
    ++all_->begun;
    all_->may_end.wait(false);
    return shared_bytes{};
  }
  [[nodiscard]] uint64_t digest() const override { return 0; }

private:
  const std::shared_ptr<hanging_handlers> all_;
};

struct one_node {
  one_node() {
    nodes.start_all();
    REQUIRE(nodes.wait_for_leader() == 1);
  }
  ~one_node() { handlers->let_go(); }

  /// Opens a group with such a machine and gives it a command.
  void hang(const std::string& name) {
    const auto before = handlers->begun.load();
    const auto group = here().create_group(
      name, [all = handlers] { return std::make_unique<hanging_machine>(all); });
    REQUIRE(group);
    self->send(*group, command{});
    REQUIRE(live_cluster::wait_until([&] {
      if (handlers->begun == before) // It may not lead yet.
        self->send(*group, command{});
      return handlers->begun > before;
    }));
  }
  caucus::node& here() { return nodes.node_of(1); }

  struct messages : caf::actor_system_config {
    messages() { setup(*this); }
  } config;
  std::shared_ptr<hanging_handlers> handlers = std::make_shared<hanging_handlers>();
  caf::actor_system system{config};
  caf::scoped_actor self{system};
  live_cluster nodes{system, 1, [] { return std::make_unique<tally_machine>(); }};
};

/// Of requests one after the other.
std::vector<std::chrono::nanoseconds> waits(live_cluster& nodes, int count) {
  std::vector<std::chrono::nanoseconds> all;
  for (int i = 0; i < count; ++i) {
    std::optional<outcome> told;
    all.push_back(duration_of([&] { told = nodes.propose(1, "x", 60s); }));
    REQUIRE(told.has_value());
    REQUIRE(told->kind == outcome_kind::committed);
  }
  std::sort(all.begin(), all.end());
  return all;
}

} // namespace

TEST_CASE("while handlers of ten groups hang another group answers as fast as before") {
  one_node x;
  const auto before = waits(x.nodes, 300);
  for (int i = 0; i < 10; ++i)
    x.hang("slow" + std::to_string(i));
  const auto meanwhile = waits(x.nodes, 300);
  CHECK(x.handlers->begun == 10);
  check_speed(meanwhile[150], 10 * before[150] + 5ms); // Far less than the handlers take.
  check_speed(meanwhile[296], 10 * before[296] + 20ms);
}

TEST_CASE("a stop with a limit returns in time and names the handler that hangs") {
  one_node x;
  x.hang("slow");
  CHECK(waits(x.nodes, 10).size() == 10);
  const auto stopped = x.here().stop(1s);
  REQUIRE_FALSE(stopped);
  CHECK(stopped.reason() == error{errc::timeout, "a handler hasn't returned in group 'slow'"});
  CHECK(x.handlers->machines == 1);
  CHECK(x.here().stop(1ms).reason() == stopped.reason());
  x.handlers->let_go();
  CHECK(x.here().stop(20s));
  CHECK(x.handlers->machines == 0);
}

TEST_CASE("what a late handler uses outlives its node and is released by the end of the system") {
  std::shared_ptr<hanging_handlers> handlers;
  {
    one_node x;
    handlers = x.handlers;
    x.hang("one");
    x.hang("other");
    const auto stopped = x.here().stop(500ms);
    REQUIRE_FALSE(stopped);
    CHECK(stopped.reason().what == "handlers haven't returned in the groups 'one', 'other'");
    x.nodes.stop(1); // The last handle: it doesn't wait.
    CHECK(handlers->machines == 2);
  } // They are let go, and ~actor_system waits for them.
  CHECK(handlers->machines == 0);
}

TEST_CASE("a stop with a limit that nothing holds up ends everything") {
  one_node x;
  CHECK(x.here().stop(20s));
  CHECK(x.here().stop(0s));
  x.nodes.stop(1);
  x.nodes.start_all(); // Its directory is free.
  CHECK(x.nodes.wait_for_leader() == 1);
}

} // namespace caucus::testing
