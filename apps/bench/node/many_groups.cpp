#include "apps/bench/node/many_groups.hpp"

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>

#include <chrono>
#include <string>
#include <thread>

namespace caucus::bench {

namespace {

/// Long: clients of thousands of groups that have no leader yet must not keep it from being
/// elected.
constexpr std::chrono::seconds retry_pause{2};
constexpr std::chrono::milliseconds quick_retry_pause{10};
constexpr std::chrono::milliseconds fill_poll_interval{1};

class counting_machine final : public state_machine {
public:
  explicit counting_machine(std::atomic<uint64_t>& applied) noexcept : applied_{applied} {}

  apply_result apply(const apply_context&, const shared_bytes&) override {
    applied_.fetch_add(1, std::memory_order_relaxed);
    return shared_bytes{};
  }

  [[nodiscard]] uint64_t digest() const override { return applied_; }

private:
  std::atomic<uint64_t>& applied_;
};

/// What the clients of one filling share.
struct filling {
  shared_bytes payload;
  std::chrono::milliseconds pause = retry_pause;
  std::atomic<uint64_t> repeated{0};
};

/// Sends `left` commands to one group, one after the other.
caf::behavior fill_group(caf::event_based_actor* self, std::shared_ptr<filling> shared,
                         group_actor group, uint64_t left) {
  auto ask = [=](uint64_t still_left) {
    const auto again = [=] {
      shared->repeated.fetch_add(1, std::memory_order_relaxed);
      self->delayed_send(self, shared->pause, caf::tick_atom{}, still_left);
    };
    self->request(group, caf::infinite, command{.payload = shared->payload})
      .then(
        [=](const outcome& answer) {
          if (answer.kind != outcome_kind::committed)
            again();
          else if (still_left == 1)
            self->quit();
          else
            self->send(self, caf::tick_atom{}, still_left - 1);
        },
        [=](const caf::error&) { again(); });
  };
  self->send(self, caf::tick_atom{}, left);
  return {[=](caf::tick_atom, uint64_t still_left) { ask(still_left); }};
}

std::shared_ptr<filling> make_filling(size_t payload_bytes) {
  auto shared = std::make_shared<filling>();
  shared->payload = shared_bytes::copy_of(std::string(payload_bytes, 'x'));
  return shared;
}

std::vector<caf::actor> spawn_fillers(caf::actor_system& system,
                                      const std::shared_ptr<filling>& shared,
                                      const std::vector<group_actor>& groups, uint64_t count) {
  std::vector<caf::actor> clients;
  for (const auto& group : groups)
    clients.push_back(system.spawn(fill_group, shared, group, count));
  return clients;
}

} // namespace

result<void> many_groups::open(node& owner) {
  for (size_t i = 0; i < applied_.size(); ++i) {
    auto opened = owner.create_group("group-" + std::to_string(i), [&applied = applied_[i]] {
      return std::make_unique<counting_machine>(applied);
    });
    if (!opened)
      return opened.reason();
    handles_.push_back(*std::move(opened));
  }
  return {};
}

uint64_t many_groups::fill(caf::actor_system& system, uint64_t count, size_t payload_bytes) {
  const auto shared = make_filling(payload_bytes);
  const caf::scoped_actor self{system};
  self->wait_for(spawn_fillers(system, shared, handles_, count));
  return shared->repeated;
}

void many_groups::wait_until_applied(uint64_t count) const {
  for (const auto& applied : applied_)
    while (applied.load(std::memory_order_relaxed) < count)
      std::this_thread::sleep_for(fill_poll_interval);
}

std::vector<caf::actor> many_groups::start_writers(caf::actor_system& system, uint64_t count,
                                                   size_t payload_bytes) {
  auto shared = make_filling(payload_bytes);
  shared->pause = quick_retry_pause;
  return spawn_fillers(system, shared, handles_, count);
}

uint64_t many_groups::count_led(caf::actor_system& system) const {
  uint64_t led = 0;
  const caf::scoped_actor self{system};
  for (const auto& group : handles_)
    self->request(group, caf::infinite, members_request{})
      .receive([&](const group_members& x) { led += x.is_leader ? 1 : 0; },
               [](const caf::error&) {});
  return led;
}

} // namespace caucus::bench
