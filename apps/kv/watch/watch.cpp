#include "apps/kv/watch/watch.hpp"

namespace kv {

namespace {

size_t bytes_of(const watch_event& event) {
  return bytes_of(*event.current) + (event.previous ? bytes_of(*event.previous) : 0);
}

} // namespace

void watch_messages::add(int64_t revision, const std::vector<change>& changes) {
  if (revision < watch_.next_revision)
    return;
  const auto& options = watch_.options;
  std::vector<watch_event> events;
  size_t bytes = 0;
  for (const auto& key_change : changes)
    if ((key_change.after ? options.wants_puts : options.wants_deletes)
        && options.keys.contains(key_change.key())) {
      // An import has records without a revision in place of those that etcd had compacted.
      const bool has_previous =
        options.wants_previous && key_change.before && key_change.before->modified != 0;
      events.push_back({.is_delete = !key_change.after,
                        .current = key_change.after
                                     ? key_change.after
                                     : make_record({.key = key_change.key(), .modified = revision}),
                        .previous = has_previous ? key_change.before : nullptr});
      bytes += bytes_of(events.back());
    }
  if (events.empty())
    return;
  bytes_ += bytes;
  if (messages_.empty() || last_message_bytes_ + bytes > message_bytes_max)
    begin_message();
  for (auto& event : events) {
    if (options.allows_fragments && last_message_bytes_ > 0
        && last_message_bytes_ + bytes_of(event) > message_bytes_max) {
      messages_.back().is_fragment = true;
      begin_message();
    }
    last_message_bytes_ += bytes_of(event);
    messages_.back().revision = revision;
    messages_.back().events.push_back(std::move(event));
  }
}

std::vector<watch_reply> watch_messages::take(int64_t last_revision) {
  if (!messages_.empty())
    messages_.back().revision = last_revision;
  return std::move(messages_);
}

void watch_messages::begin_message() {
  messages_.push_back({.origin = origin_, .id = watch_.id});
  last_message_bytes_ = 0;
}

} // namespace kv
