#include "apps/kv/watch/watch.hpp"

namespace kv {

namespace {

size_t bytes_of(const watch_event& x) {
  return bytes_of(*x.now) + (x.previous ? bytes_of(*x.previous) : 0);
}

} // namespace

void watch_messages::add(int64_t revision, const std::vector<change>& changes) {
  if (revision < of_.next)
    return;
  const auto& wanted = of_.wanted;
  std::vector<watch_event> events;
  size_t bytes = 0;
  for (const auto& x : changes)
    if ((x.after ? wanted.sees_puts : wanted.sees_deletes) && wanted.keys.contains(x.key())) {
      events.push_back(
        {.is_delete = !x.after,
         .now = x.after ? x.after : make_record({.key = x.key(), .modified = revision}),
         .previous = wanted.wants_previous ? x.before : nullptr});
      bytes += bytes_of(events.back());
    }
  if (events.empty())
    return;
  bytes_ += bytes;
  if (messages_.empty() || bytes_in_last_ + bytes > message_bytes_max)
    begin_message();
  for (auto& event : events) {
    if (wanted.takes_fragments && bytes_in_last_ > 0
        && bytes_in_last_ + bytes_of(event) > message_bytes_max) {
      messages_.back().is_fragment = true;
      begin_message();
    }
    bytes_in_last_ += bytes_of(event);
    messages_.back().revision = revision;
    messages_.back().events.push_back(std::move(event));
  }
}

std::vector<watch_reply> watch_messages::take(int64_t through) {
  if (!messages_.empty())
    messages_.back().revision = through;
  return std::move(messages_);
}

void watch_messages::begin_message() {
  messages_.push_back({.from = from_, .id = of_.id});
  bytes_in_last_ = 0;
}

} // namespace kv
