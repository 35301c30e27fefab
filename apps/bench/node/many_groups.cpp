#include "apps/bench/node/many_groups.hpp"

#include "apps/bench/harness/failure.hpp"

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

/// Sends `left` commands to one group, one after the other. Repeats a failed one after `pause`.
caf::behavior fill_group(caf::event_based_actor* self, group_actor group, shared_bytes payload,
                         uint64_t left, std::chrono::milliseconds pause) {
  auto ask = [=](uint64_t still_left) {
    const auto again = [=] { self->delayed_send(self, pause, caf::tick_atom{}, still_left); };
    self->request(group, caf::infinite, command{.payload = payload})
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

std::vector<caf::actor> spawn_fillers(caf::actor_system& system,
                                      const std::vector<group_actor>& groups, uint64_t count,
                                      size_t payload_bytes, std::chrono::milliseconds pause) {
  const auto payload = shared_bytes::copy_of(std::string(payload_bytes, 'x'));
  std::vector<caf::actor> clients;
  for (const auto& group : groups)
    clients.push_back(system.spawn(fill_group, group, payload, count, pause));
  return clients;
}

} // namespace

void many_groups::open(node& owner) {
  for (size_t i = 0; i < applied_.size(); ++i) {
    const auto machine = [&applied = applied_[i]] {
      return std::make_unique<counting_machine>(applied);
    };
    handles_.push_back(require(owner.create_group("group-" + std::to_string(i), machine)));
  }
}

void many_groups::fill(caf::actor_system& system, uint64_t count, size_t payload_bytes) {
  const caf::scoped_actor self{system};
  self->wait_for(spawn_fillers(system, handles_, count, payload_bytes, retry_pause));
}

void many_groups::wait_until_applied(uint64_t count) const {
  for (const auto& applied : applied_)
    while (applied.load(std::memory_order_relaxed) < count)
      std::this_thread::sleep_for(fill_poll_interval);
}

std::vector<caf::actor> many_groups::start_writers(caf::actor_system& system, uint64_t count,
                                                   size_t payload_bytes) {
  return spawn_fillers(system, handles_, count, payload_bytes, quick_retry_pause);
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
