#include "apps/kv/locks/election_observer.hpp"

namespace kv {

range_query election_observer::next_query() const {
  auto query = queue_query(name_);
  query.limit = 1;
  return query;
}

void election_observer::on_queue(const answer_origin& origin, const range_answer& queue) {
  if (queue.records.empty()) {
    const auto query = queue_query(name_);
    return watch(
      {.keys = interval_of(query.key, query.range_end), .start_revision = queue.revision + 1},
      [](const watch_reply&, const watch_event&) { return false; });
  }
  const auto& leader = *queue.records.front();
  send(origin, queue.revision, leader);
  watch({.keys = interval_of(leader.key, {}), .start_revision = queue.revision + 1},
        [this](const watch_reply& reply, const watch_event& event) {
          if (!event.is_delete)
            send(reply.origin, event.current->modified, *event.current);
          return !event.is_delete;
        });
}

void election_observer::send(const answer_origin& origin, int64_t revision, const record& leader) {
  constexpr size_t unsent_bytes_max = size_t{4} << 20;
  if (call_->unsent_bytes() > unsent_bytes_max)
    return call_->cancel(); // The client doesn't read.
  call_->write(encode_(origin, revision, leader));
}

} // namespace kv
