// Who asks for a snapshot while one is being written. On real threads.

#include "tests/support/live_cluster.hpp"

#include <caf/scoped_actor.hpp>
#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

using namespace std::chrono_literals;

std::atomic<bool> is_writing{false};
std::atomic<bool> may_go_on{false};

/// Counts commands. To write it takes as long as the test likes.
class slowly_written final : public state_machine {
public:
  apply_result apply(const apply_context&, const shared_bytes&) override {
    ++count_;
    return shared_bytes{};
  }
  [[nodiscard]] uint64_t digest() const override { return count_; }
  [[nodiscard]] std::unique_ptr<snapshot_view> take_view() const override {
    struct view final : snapshot_view {
      result<void> write(snapshot_sink& into) const override {
        is_writing = true;
        may_go_on.wait(false);
        return into.write(std::as_bytes(std::span{"state"}));
      }
    };
    return std::make_unique<view>();
  }
  result<void> restore(snapshot_source&) override { return {}; }

private:
  uint64_t count_ = 0;
};

} // namespace

TEST_CASE("who asks while a snapshot is written gets one with all that was confirmed before") {
  struct messages : caf::actor_system_config {
    messages() { setup(*this); }
  } config;
  caf::actor_system system{config};
  live_cluster nodes{system, 1, [] { return std::make_unique<slowly_written>(); }};
  caf::scoped_actor self{system};
  nodes.start_all();
  REQUIRE(nodes.wait_for_leader() == 1);
  REQUIRE(nodes.propose(1, "first", 20s));
  auto first = self->request(nodes.group(1), 60s, take_snapshot{});
  REQUIRE(live_cluster::wait_until([] { return is_writing.load(); }));
  const auto confirmed = nodes.propose(1, "second", 20s);
  auto second = self->request(nodes.group(1), 60s, take_snapshot{});
  self
    ->request(nodes.group(1), 20s, members_request{}) // So that it has come.
    .receive([](const group_members&) {}, [](const caf::error& why) { FAIL(to_string(why)); });
  may_go_on = true;
  may_go_on.notify_all();
  std::vector<uint64_t> made;
  for (auto* asked : {&first, &second})
    asked->receive([&](const outcome& told) { made.push_back(told.index); },
                   [](const caf::error& why) { FAIL(to_string(why)); });
  REQUIRE(confirmed);
  CHECK(made.at(0) < confirmed->index);
  CHECK(made.at(1) >= confirmed->index);
}

} // namespace caucus::testing
