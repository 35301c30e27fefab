#include "actors/modules/mail/outgoing_queues.hpp"

#include "actors/shards/shard_names.hpp"
#include "base/generation.hpp"

namespace caucus::messaging {

namespace {

constexpr size_t outgoing_page_bytes_max = size_t{1} << 20;
constexpr size_t outgoing_page_batches_max = 1024;

} // namespace

outgoing_queues::outgoing_queues(records::record_store& table, std::string_view group)
  : table_{table}, group_hash_{hash_group(group, 0).value()} {}

outgoing_queues::queue_key outgoing_queues::key_for(const handlers::addressed_message& x) const {
  if (x.kind.empty()) {
    queue_key key{queue_type::routed, x.name};
    if (!ids_.contains(key))
      key.first = queue_type::unknown_group;
    return key;
  }
  const auto shards = shard_counts_.find(x.kind);
  if (shards == shard_counts_.end())
    return {queue_type::unknown_kind, x.kind};
  return {queue_type::routed,
          shard_name(x.kind, shard_for(hash_actor_name(x.name), shards->second))};
}

outgoing_queues::queue_map::iterator outgoing_queues::open_queue(const queue_key& key) {
  if (const auto known = ids_.find(key); known != ids_.end())
    return queues_.find(known->second);
  ids_.emplace(key, ++last_queue_);
  changed_queues_.add(last_queue_);
  return queues_.emplace(last_queue_, queue{key}).first;
}

void outgoing_queues::index(const queue_map::value_type& x) {
  const auto& [id, one] = x;
  changed_queues_.add(id);
  size_ += one.end - one.first;
  if (one.first != one.end)
    by_age_.emplace(one.first_sent_ns, id);
  // A lane's sender has put up to a quarter of the limit into the shared queue before.
  const uint64_t quarters = lanes_.contains(id) ? 3 : 4;
  if (one.end - one.first >= messages_max / 4 * quarters || one.bytes >= bytes_max / 4 * quarters)
    full_.insert(id);
}

void outgoing_queues::unindex(const queue_map::value_type& x) {
  const auto& [id, one] = x;
  size_ -= one.end - one.first;
  by_age_.erase({one.first_sent_ns, id});
  full_.erase(id);
}

void outgoing_queues::push(const apply_context& now, envelope x) {
  enqueue(now, {.sent_ns = now.wall_ns, .content = std::move(x)});
}

void outgoing_queues::append(const apply_context& now, queue_map::iterator to, queued_message x) {
  auto& [id, one] = *to;
  unindex(*to);
  if (std::exchange(one.stream_term, now.term.value()) != now.term.value()) {
    for (const auto part :
         {group_hash_, id, now.term.value(), now.index.value(), static_cast<uint64_t>(now.wall_ns)})
      one.stream = rng::mix(one.stream ^ part);
    one.last_number = 0;
  }
  x.stream = one.stream;
  x.number = ++one.last_number;
  if (one.first == one.end)
    one.first_sent_ns = x.sent_ns;
  auto bytes = encode(x);
  one.bytes += bytes.size();
  table_.replace(make_key(key_spaces::outgoing_message, id, one.end++), {}, std::move(bytes));
  index(*to);
}

std::optional<std::string> outgoing_queues::full_queue_for(const handlers::addressed_message& x,
                                                           std::string_view sender) const {
  const auto id = has_full_queue() ? find_queue(key_for(x), sender) : 0;
  return full_.contains(id) ? std::optional{queues_.at(id).key.second} : std::nullopt;
}

std::string outgoing_queues::stored_at(uint64_t queue_id, uint64_t position) const {
  return table_.find(make_key(key_spaces::outgoing_message, queue_id, position)).value();
}

void outgoing_queues::pop_while(queue_map::iterator from,
                                const std::function<bool(queued_message&)>& take) {
  auto& [id, one] = *from;
  unindex(*from);
  for (; one.first != one.end; ++one.first) {
    const records::record_store::value stored = stored_at(id, one.first);
    auto next = decode<queued_message>(*stored);
    one.first_sent_ns = next.sent_ns;
    if (!take(next))
      break;
    one.bytes -= stored->size();
    table_.replace(make_key(key_spaces::outgoing_message, id, one.first), stored, {});
  }
  index(*from);
}

void outgoing_queues::settle(uint64_t queue_id, const receipt& x, const undeliverable& give_up) {
  const auto found = queues_.find(queue_id);
  if (found == queues_.end())
    return;
  if (x.is_closed && found->second.stream == x.stream)
    found->second.stream_term = 0;
  pop_while(found, [&](queued_message& next) {
    if (next.stream != x.stream || (next.number > x.executed && !x.is_closed))
      return false;
    if (next.number > x.executed)
      give_up(std::move(next.content),
              "the receiver was recovered, restored or replaced, and lacks earlier messages", true);
    return true;
  });
  if (!is_congested(found->second))
    senders_.erase(queue_id);
  if (found->second.first == found->second.end && lanes_.contains(queue_id))
    close_queue(found);
}

void outgoing_queues::resolve(const apply_context& now, const resolution& x,
                              const undeliverable& give_up) {
  const auto found = queues_.find(x.queue);
  if (found == queues_.end() || (x.exists && found->second.key.first == queue_type::routed))
    return;
  const auto key = found->second.key;
  const auto& destination = key.second;
  changed_kinds_.add(key.first == queue_type::unknown_kind ? destination
                                                           : std::string{kind_of(destination)});
  if (x.exists) {
    if (key.first == queue_type::unknown_kind && (x.shards == 0 || x.shards > shards_max))
      return;
    has_routes_ = true;
    if (key.first == queue_type::unknown_kind)
      shard_counts_.insert_or_assign(destination, x.shards);
    else
      open_queue({queue_type::routed, destination});
    pop_while(found, [&](queued_message& next) {
      enqueue(now, std::move(next));
      return true;
    });
  } else if (key.first == queue_type::routed) {
    if (parse_shard_name(destination))
      shard_counts_.erase(kind_of(destination));
    pop_while(found, [&](queued_message& next) {
      give_up(std::move(next.content), "the group '" + destination + "' was deleted", true);
      return true;
    });
  } else {
    const auto reason =
      std::string{"the cluster has no "}
      + (key.first == queue_type::unknown_kind ? "named actors of the kind '" : "group '")
      + destination + "'";
    pop_while(found, [&](queued_message& next) {
      if (found->second.first >= x.end) // It was sent after the catalog was asked.
        return false;
      give_up(std::move(next.content), reason, false);
      return true;
    });
  }
  if (found->second.first == found->second.end)
    close_queue(found);
}

size_t outgoing_queues::read_batch(const queue& from, queue_cursor at, outgoing_batch& into) const {
  auto& content = into.content;
  size_t bytes = 0;
  for (into.end = at.position;
       into.end < from.end && bytes < batch_bytes_max && content.messages.size() < at.messages_max;
       ++into.end) {
    const auto stored = stored_at(into.queue, into.end);
    auto next = decode<queued_message>(stored);
    if (content.messages.empty()) {
      content.stream = next.stream;
      content.first_number = next.number;
      // The stream's messages are adjacent, so those that are still here lie just before this one.
      content.acknowledged = next.number - 1 - std::min(next.number - 1, into.end - from.first);
    } else if (next.stream != content.stream) {
      break;
    }
    bytes += stored.size();
    content.messages.push_back(std::move(next.content));
  }
  return bytes;
}

outgoing_page outgoing_queues::read(const outgoing_query& cursors) const {
  outgoing_page page;
  size_t bytes = 0;
  for (const auto& [sent_ns, id] : by_age_) {
    const auto& one = queues_.at(id);
    const auto known = cursors.find(id);
    auto at = known != cursors.end() ? known->second : queue_cursor{0, batch_messages_max};
    at.position = std::max(at.position, one.first);
    if (at.messages_max == 0 || at.position >= one.end || waits_for_shared_queue(id))
      continue;
    if (bytes >= outgoing_page_bytes_max || page.batches.size() >= outgoing_page_batches_max) {
      page.has_more = true;
      break;
    }
    page.batches.push_back({id, one.key.first, one.key.second, one.end});
    if (one.key.first == queue_type::routed)
      bytes += read_batch(one, at, page.batches.back());
  }
  return page;
}

std::string outgoing_queues::save() const {
  return encode(last_queue_, has_routes_, queues_, shard_counts_);
}

std::string outgoing_queues::save_lanes() const {
  return lanes_.empty() && senders_.empty() ? "" : encode(lanes_, senders_);
}

bool outgoing_queues::load(std::string_view bytes, std::string_view lane_bytes) {
  lanes_.clear();
  senders_.clear();
  if (!lane_bytes.empty() && archive_reader{lane_bytes}(lanes_, senders_))
    return false;
  last_queue_ = 0;
  has_routes_ = false;
  queues_.clear();
  shard_counts_.clear();
  archive_reader from{bytes};
  if (!bytes.empty() && (from(last_queue_, has_routes_, queues_, shard_counts_) || !from.at_end()))
    return false;
  ids_.clear();
  lane_ids_.clear();
  by_age_.clear();
  full_.clear();
  size_ = 0;
  for (const auto& one : queues_) {
    if (const auto found = lanes_.find(one.first); found != lanes_.end())
      lane_ids_[{one.second.key.second, found->second.sender}] = one.first;
    else
      ids_.emplace(one.second.key, one.first);
    index(one);
  }
  changed_queues_.clear();
  return true;
}

std::string outgoing_queues::take_changes() {
  const auto queues = changed_queues_.take([this](uint64_t id) -> std::optional<queue_and_lane> {
    const auto found = queues_.find(id);
    if (found == queues_.end())
      return std::nullopt;
    return queue_and_lane{found->second,
                          lanes_.contains(id) ? std::optional{lanes_.at(id)} : std::nullopt};
  });
  return encode(last_queue_, has_routes_, queues, changed_kinds_.take_from(shard_counts_));
}

void outgoing_queues::copy(std::string_view changes) {
  changed_items<uint64_t, queue_and_lane> queues;
  changed_items<std::string, uint32_t> kinds;
  if (archive_reader{changes}(last_queue_, has_routes_, queues, kinds))
    throw std::runtime_error{"the writes of an entry don't decode"};
  copy_items(std::move(kinds), shard_counts_);
  for (auto& [id, item] : queues) {
    auto found = queues_.find(id);
    if (found != queues_.end())
      unindex(*found);
    if (!item) {
      if (found != queues_.end())
        close_queue(found);
      continue;
    }
    auto& [content, own] = *item;
    if (found == queues_.end() && own) {
      lane_ids_[{content.key.second, own->sender}] = id;
      lanes_.emplace(id, *std::move(own));
    } else if (found == queues_.end()) {
      ids_[content.key] = id;
    }
    index(*queues_.insert_or_assign(id, std::move(content)).first);
  }
}

} // namespace caucus::messaging
