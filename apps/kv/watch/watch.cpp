#include "apps/kv/watch/watch.hpp"

namespace kv {

bool watch::add(int64_t revision, const change& x, const answer_origin& from, int64_t newest) {
  if (revision < next || !(x.after ? wanted.sees_puts : wanted.sees_deletes))
    return false;
  if (parts_.empty() || (wanted.takes_fragments && bytes_ > fragment_bytes)) {
    if (!parts_.empty())
      parts_.back().is_fragment = true;
    parts_.push_back({.from = from, .revision = newest, .id = id});
    bytes_ = 0;
  }
  watch_event event{.is_delete = !x.after, .now = x.after};
  if (event.is_delete)
    event.now = make_record({.key = x.before->key, .modified = revision});
  if (wanted.wants_previous)
    event.previous = x.before;
  bytes_ += bytes_of(*event.now) + (event.previous ? bytes_of(*event.previous) : 0);
  parts_.back().events.push_back(std::move(event));
  return true;
}

} // namespace kv
