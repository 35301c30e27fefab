// Another part of outgoing_queues: the backlogs of single senders.

#include "actors/modules/mail/outgoing_queues.hpp"

namespace caucus::messaging {

namespace {

// These numbers decide what commands do, so changing one needs a feature level.
constexpr size_t lanes_max = 1024;
constexpr uint64_t messages_for_lane = outgoing_queues::messages_max / 20;
constexpr uint64_t flood_messages = 2'000'000;
constexpr uint64_t flood_bytes = uint64_t{1} << 30;

} // namespace

uint64_t outgoing_queues::find_queue(const queue_key& key, std::string_view sender) const {
  if (!lanes_.empty() && key.first == queue_type::routed)
    if (const auto own = lane_ids_.find({key.second, std::string{sender}}); own != lane_ids_.end())
      return own->second;
  const auto shared = ids_.find(key);
  return shared == ids_.end() ? 0 : shared->second;
}

void outgoing_queues::enqueue(const apply_context& now, queued_message x) {
  const auto key = key_for(x.content.message);
  const auto id = find_queue(key, x.content.sender_name);
  auto to = id != 0 ? queues_.find(id) : open_queue(key);
  if (opens_lanes_ && is_congested(to->second) && !lanes_.contains(id))
    to = count_sender(to, x.content);
  append(now, to, std::move(x));
}

outgoing_queues::queue_map::iterator outgoing_queues::count_sender(queue_map::iterator shared,
                                                                   const envelope& x) {
  auto& senders = senders_[shared->first];
  if (senders.add(x.sender_name) <= messages_for_lane || lanes_.size() >= lanes_max)
    return shared;
  senders.forget(x.sender_name);
  lanes_.emplace(++last_queue_, lane{x.sender_name, shared->first, shared->second.end});
  lane_ids_[{shared->second.key.second, x.sender_name}] = last_queue_;
  return queues_.emplace(last_queue_, queue{shared->second.key}).first;
}

bool outgoing_queues::is_congested(const queue& x) {
  // Bytes don't count. They can differ during an upgrade, and all replicas must number alike.
  return x.key.first == queue_type::routed && x.end - x.first >= messages_max / 5;
}

bool outgoing_queues::waits_for_shared_queue(uint64_t queue_id) const {
  const auto own = lanes_.find(queue_id);
  const auto shared = own == lanes_.end() ? queues_.end() : queues_.find(own->second.shared_queue);
  return shared != queues_.end() && shared->second.first < own->second.shared_end;
}

void outgoing_queues::close_queue(queue_map::iterator which) {
  changed_queues_.add(which->first);
  if (const auto own = lanes_.extract(which->first))
    lane_ids_.erase({which->second.key.second, own.mapped().sender});
  else
    ids_.erase(which->second.key);
  senders_.erase(which->first);
  queues_.erase(which);
}

bool outgoing_queues::is_flooded_by(const handlers::addressed_message& x,
                                    std::string_view sender) const {
  const auto id = has_full_queue() ? find_queue(key_for(x), sender) : 0;
  if (id == 0 || (!sender.empty() && !lanes_.contains(id)))
    return false;
  const auto& backlog = queues_.at(id);
  return backlog.end - backlog.first >= flood_messages || backlog.bytes >= flood_bytes;
}

std::string_view outgoing_queues::find_backlogged_sender() const {
  for (const auto& [id, own] : lanes_)
    if (const auto& backlog = queues_.at(id); backlog.end - backlog.first >= messages_max)
      return own.sender;
  return {};
}

bool outgoing_queues::count_of(std::string_view sender,
                               std::map<std::string, uint64_t>& into) const {
  bool is_complete = true;
  uint64_t searched = 0;
  uint64_t searched_bytes = 0;
  for (const auto& [sent_ns, id] : by_age_) {
    const auto& one = queues_.at(id);
    if (const auto own = lanes_.find(id); own != lanes_.end() || sender.empty()) {
      if (sender.empty() || own->second.sender == sender)
        into[one.key.second] += one.end - one.first;
      continue;
    }
    auto position = one.first;
    for (; position != one.end && searched < 2 * messages_max && searched_bytes < 2 * bytes_max;
         ++position, ++searched) {
      const auto stored = stored_at(id, position);
      searched_bytes += stored.size();
      if (decode<queued_message>(stored).content.sender_name == sender)
        ++into[one.key.second];
    }
    is_complete = is_complete && position == one.end;
  }
  return is_complete;
}

} // namespace caucus::messaging
