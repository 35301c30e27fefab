#include "actors/modules/effects/outbox.hpp"

namespace caucus {

namespace {

/// The same on every platform: it decides what is refused.
size_t size_of(const effect& x) {
  return 128 + x.to.size() + x.message.size() + x.arguments.size();
}

} // namespace

std::vector<uint64_t> outbox::timer_ids() const {
  std::vector<uint64_t> ids;
  for (const auto& [id, x] : left_)
    if (x.kind == effect::kind::after)
      ids.push_back(id);
  return ids;
}

void outbox::add(effect x) {
  if (x.kind == effect::kind::send) {
    ++waiting_;
    waiting_bytes_ += size_of(x);
  }
  left_.emplace(x.id, std::move(x));
}

void outbox::take(effects& asked) {
  skip_to(asked.next_id());
  for (auto& x : asked.asked())
    add(std::move(x));
  for (const auto id : asked.cancelled())
    remove(id);
}

std::string outbox::first_receiver() const {
  for (const auto& [id, x] : left_)
    if (x.kind == effect::kind::send)
      return x.to;
  return {};
}

std::optional<effect> outbox::remove(uint64_t id) {
  auto found = left_.extract(id);
  if (!found)
    return std::nullopt;
  if (found.mapped().kind == effect::kind::send) {
    --waiting_;
    waiting_bytes_ -= size_of(found.mapped());
  }
  return std::move(found.mapped());
}

void outbox::note_found(uint64_t id, std::string who) {
  if (const auto found = left_.find(id); found != left_.end() && found->second.who.empty())
    found->second.who = std::move(who);
}

std::vector<effect> outbox::after(uint64_t id, size_t bytes_max) const {
  std::vector<effect> found;
  size_t bytes = 0;
  for (auto next = left_.upper_bound(id); next != left_.end() && bytes < bytes_max; ++next) {
    bytes += size_of(next->second);
    found.push_back(next->second);
  }
  return found;
}

} // namespace caucus
