// The hub beside a replica whose answers about the past come late.

#include "apps/kv/watch/watch_hub.hpp"

#include "tests/support/virtual_cluster.hpp"

#include <caf/send.hpp>
#include <doctest/doctest.h>

namespace {

constexpr int64_t newest_revision = 6;

/// Each revision has put the key `a`.
kv::changes_answer puts_since(int64_t first) {
  kv::changes_answer found{.revision = newest_revision};
  for (auto x = first; x <= newest_revision; ++x)
    found.changes.push_back({x, {{nullptr, kv::make_record({"a", "", x, x, 1, 0})}}});
  return found;
}

using questions = std::vector<std::pair<caf::response_promise, int64_t>>;

/// Tells the past when it gets `watch_look`, in the order of the questions.
caf::behavior late_replica(caf::event_based_actor* self, const std::shared_ptr<questions>& held) {
  return {[self, held](kv::changes_atom, int64_t first) {
            auto promise = self->make_response_promise();
            if (first > newest_revision)
              promise.deliver(puts_since(first));
            else
              held->emplace_back(promise, first);
            return promise;
          },
          [held](kv::watch_look) {
            for (auto& [promise, first] : std::exchange(*held, {}))
              promise.deliver(puts_since(first));
          },
          [](const caucus::command_listener&) {}};
}

class lone_node final : public kv::cluster_view {
public:
  [[nodiscard]] kv::answer_origin origin() const override { return {}; }
  [[nodiscard]] uint64_t leader() const override { return 1; }
  [[nodiscard]] bool is_leaderless() const override { return false; }
  [[nodiscard]] uint64_t commit() const override { return 1; }
  [[nodiscard]] std::vector<member> members() const override { return {}; }
};

class revisions_told final : public kv::watch_sink {
public:
  std::vector<int64_t> all;

  size_t write(const kv::watch_reply& x) override {
    for (const auto& one : x.events)
      all.push_back(one.now->modified);
    return 0;
  }
  void refuse(const kv::refusal& /*why*/) override {}
  void on_progress(std::function<void()> /*run*/) override {}
  [[nodiscard]] bool is_over() const override { return false; }
};

} // namespace

TEST_CASE("a watch that reuses an id skips nothing for the answer to its predecessor") {
  caucus::testing::virtual_cluster world{{.nodes = 0}};
  const auto replica = world.system().spawn(late_replica, std::make_shared<questions>());
  const caf::actor hub = world.system().spawn<kv::watch_hub>(
    caf::actor_cast<kv::store_actor>(replica), caf::actor_cast<caucus::group_actor>(replica),
    std::make_shared<lone_node>());
  const auto client = std::make_shared<revisions_told>();
  const auto since = [](int64_t revision) {
    return kv::watch_create{.id = 7, .keys = kv::interval_of("a", ""), .start_revision = revision};
  };
  caf::anon_send(hub, kv::watch_open{client, {since(5), kv::watch_cancel{7}, since(2)}});
  world.settle();
  CHECK(client->all.empty());
  caf::anon_send(replica, kv::watch_look{});
  world.settle();
  CHECK(client->all == std::vector<int64_t>{2, 3, 4, 5, 6});
  for (const auto& x : {hub, replica})
    caf::anon_send_exit(x, caf::exit_reason::user_shutdown);
  world.settle();
}
