#include "actors/group/session_room.hpp"

#include <chrono>
#include <format>

namespace caucus {

namespace {

std::string utc(int64_t wall_ns) {
  const std::chrono::sys_seconds time{std::chrono::seconds{wall_ns / 1'000'000'000 + 1}};
  return std::format("{:%F %T} UTC", time);
}

} // namespace

void session_room::heed(outcome& told) {
  if (told.reason != errc::sessions_exhausted)
    return;
  const auto until_ns = static_cast<int64_t>(told.expected);
  told.detail = explain(until_ns);
  const std::lock_guard guard{mutex_};
  if (index_t{told.index} <= refused_at_)
    return;
  refused_at_ = index_t{told.index};
  until_ns_ = until_ns;
}

void session_room::free_after(index_t index) {
  const std::lock_guard guard{mutex_};
  free_after_ = std::max(free_after_, index);
}

std::optional<outcome> session_room::refuse(int64_t log_ns) const {
  const std::lock_guard guard{mutex_};
  if (refused_at_ <= free_after_ || log_ns > until_ns_)
    return std::nullopt;
  auto told = failed_outcome(errc::sessions_exhausted, explain(until_ns_));
  told.expected = static_cast<uint64_t>(until_ns_);
  return told;
}

std::string session_room::explain(int64_t until_ns) const {
  return "the group has as many open sessions as sessions-max allows (" + std::to_string(max())
         + "); the first of them may expire at " + utc(until_ns)
         + ": try again then, close some, or restart the nodes with a larger --sessions-max"
           " (for a placed group: caucus configure)";
}

} // namespace caucus
