#include "apps/kv/state_copy.hpp"

#include <mutex>
#include <utility>

namespace kv {

namespace {

struct ticket_registry {
  std::mutex mutex; ///< Also guards the copy in each ticket.
  std::map<uint64_t, state_copy_ticket*> tickets;
  uint64_t last_number = 0;
};

ticket_registry& open_tickets() {
  static ticket_registry registry;
  return registry;
}

} // namespace

state_copy_ticket::state_copy_ticket() {
  auto& registry = open_tickets();
  const std::lock_guard guard{registry.mutex};
  number_ = ++registry.last_number;
  registry.tickets[number_] = this;
}

state_copy_ticket::~state_copy_ticket() {
  auto& registry = open_tickets();
  const std::lock_guard guard{registry.mutex};
  registry.tickets.erase(number_);
}

std::optional<state_copy> state_copy_ticket::take() {
  const std::lock_guard guard{open_tickets().mutex};
  return std::exchange(copy_, std::nullopt);
}

void state_copy_ticket::deliver(uint64_t number, state_copy copy) {
  auto& registry = open_tickets();
  const std::lock_guard guard{registry.mutex};
  if (const auto found = registry.tickets.find(number); found != registry.tickets.end())
    found->second->copy_ = std::move(copy);
}

} // namespace kv
