// The age of a bounded read counts from before its confirmation was requested.

#include "actors/replicated/remote/connected_handle.hpp"
#include "actors/workers/mailboxless_actor.hpp"
#include "tests/support/virtual_cluster.hpp"

#include <doctest/doctest.h>

using namespace std::chrono_literals;

namespace caucus::testing {

namespace {

using value_actor = interface<caf::result<int64_t>(caf::get_atom)>;

/// What the test and its group share.
struct group_state {
  std::chrono::nanoseconds now = 1h;
  std::chrono::nanoseconds send_duration{};
  std::vector<freshness> queries;
};

/// Answers each query at once, and lets time pass before the sender's `request` returns, as if the
/// sender's thread were preempted there.
class preempting_group final : public mailboxless_actor {
public:
  preempting_group(caf::actor_config& config, group_state* state)
    : mailboxless_actor{config}, state_{state} {}

  const char* name() const override { return "preempting_group"; }

private:
  void handle(caf::mailbox_element_ptr element, spelling::run_queue* /*host*/) override {
    if (!element->content().match_elements<query_batch>())
      return;
    state_->queries.push_back(element->content().get_as<query_batch>(0).how);
    std::string value;
    handlers::write_value(value, int64_t{7});
    reply_address::of(*element, caf::strong_actor_ptr{ctrl()})
      .deliver(std::vector<outcome>{
        {.kind = outcome_kind::committed, .index = 1, .reply = shared_bytes::copy_of(value)}});
    state_->now += state_->send_duration;
  }

  group_state* state_;
};

/// Makes two reads with an age limit of one second, and returns the freshness of their queries.
std::vector<freshness> read_twice(std::chrono::nanoseconds send_duration) {
  group_state state{.send_duration = send_duration, .queries = {}};
  const auto table = replicated<value_actor, int64_t>()
                       .query([](const int64_t& x, caf::get_atom) { return x; })
                       .table();
  virtual_cluster nodes{{}};
  auto& system = nodes.system();
  caf::actor_config config;
  const auto group = caf::make_actor<preempting_group, caf::strong_actor_ptr>(
    system.next_actor_id(), system.node(), &system, config, &state);
  auto handle = reading(caf::actor_cast<value_actor>(
                          make_handle_of(system, table.rows,
                                         {.group = caf::actor_cast<group_actor>(group),
                                          .patience = 10s,
                                          .boot_clock_ns = [&] { return state.now.count(); }})),
                        consistency::bounded, 1000ms);
  for (int i = 0; i < 2; ++i) {
    caf::anon_send(handle, caf::get_atom{});
    nodes.settle();
  }
  handle = nullptr;
  nodes.advance(20s);
  return state.queries;
}

} // namespace

TEST_CASE("a bounded read doesn't trust a confirmation that grew old while it was requested") {
  CHECK(read_twice(900ms) == std::vector{freshness::linearizable, freshness::stale});
  CHECK(read_twice(1100ms) == std::vector{freshness::linearizable, freshness::linearizable});
}

} // namespace caucus::testing
