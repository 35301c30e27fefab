#include "actors/cluster/relay/message_relay.hpp"

#include "actors/call/own_commands.hpp"
#include "actors/modules/mail/outgoing_queues.hpp"

namespace caucus::cluster {

namespace {

constexpr uint32_t relay_batch_max = messaging::outgoing_queues::batch_messages_max;
/// Receipts of one command. So many fit into the smallest `proposal-bytes-max`.
constexpr size_t settled_receipts_max = 1000;
constexpr size_t receipt_bytes = 32;
/// A link remembers which replica has failed, so it outlives the pauses between attempts.
constexpr int64_t idle_link_timeouts = 10;

} // namespace

message_relay::behavior_type message_relay::make_behavior() {
  return {[this](const messages_waiting& x) {
            if (const auto gauge = x.sender.lock())
              if (const auto from = sender_of(gauge))
                schedule(from);
          },
          [this](cluster_tick) { on_tick(); }, [this](const wake_up&) { take_turn(); }};
}

void message_relay::on_exit() {
  senders_.clear();
  due_.clear();
  links_.clear();
}

message_relay::sender_ptr message_relay::sender_of(const actor_board::gauge_ptr& gauge) {
  if (const auto known = senders_.find(gauge->group); known != senders_.end())
    return known->second;
  if (context_.relays.of(gauge->group).address() != address())
    return nullptr;
  auto raft = context_.reports.board.find(gauge->group);
  const auto record = context_.copy->find(gauge->group);
  if (!raft || raft->leader != context_.self() || !record)
    return nullptr;
  const auto replica = context_.host.find_replica(gauge->group, record->generation).group;
  if (!replica)
    return nullptr;
  return senders_[gauge->group] = std::make_shared<sender>(
           sender{gauge->group, gauge, std::move(raft), caf::actor_cast<group_actor>(replica)});
}

void message_relay::on_tick() {
  std::erase_if(senders_, [this](const auto& x) {
    auto& one = *x.second;
    const auto gauge = one.gauge.lock();
    return one.is_dropped = !gauge || one.raft->leader != context_.self()
                            || one.raft != context_.reports.board.find(one.group);
  });
  // This finds new leaders, repeats what has failed, and makes up for any lost notice.
  for (const auto& gauge : context_.reports.actors->all()) {
    const auto from = gauge->undelivered != 0 ? sender_of(gauge) : nullptr;
    if (!from)
      continue;
    for (auto& [id, queue] : from->queues)
      queue.is_paused = queue.is_paused && now_ns() < queue.resume_ns;
    settle(from);
    schedule(from);
  }
  std::erase_if(links_, [this, now = now_ns()](const auto& x) {
    return !x.second.is_busy && x.second.waiting.empty()
           && now - x.second.used_ns > context_.timeouts_ns(idle_link_timeouts);
  });
}

void message_relay::schedule(const sender_ptr& x) {
  if (std::exchange(x->is_due, true) || x->is_reading)
    return;
  due_.push_back(x);
  arm();
}

void message_relay::arm() {
  if (!std::exchange(is_armed_, true))
    send(this, wake_up{});
}

void message_relay::take_turn() {
  is_armed_ = false;
  for (const auto& x : std::exchange(due_, {}))
    read(x);
  for (const auto& destination : std::exchange(ready_links_, {})) {
    const auto found = links_.find(destination);
    if (found == links_.end() || found->second.is_busy || found->second.waiting.empty())
      continue;
    if (found->second.is_known_as_actor)
      deliver(destination, found->second);
    else
      check_is_actor(destination, found->second);
  }
}

void message_relay::read(const sender_ptr& x) {
  x->is_due = false;
  const auto gauge = x->gauge.lock();
  if (x->is_dropped || !gauge)
    return;
  x->is_reading = true;
  gauge->is_relay_told = false;
  messaging::outgoing_query cursors;
  for (const auto& [id, queue] : x->queues)
    cursors.emplace_hint(cursors.end(), id,
                         queue.is_busy || queue.is_paused ? messaging::queue_cursor{}
                                                          : queue.cursor);
  // All that the replica has executed is committed, so an old answer does no harm.
  request(x->replica, caf::infinite,
          query{.how = freshness::stale, .payload = encode_own(commands::outgoing, cursors)})
    .then(
      [this, x](const outcome& answer) {
        x->is_reading = false;
        const bool was_due = std::exchange(x->is_due, false);
        if (answer.kind != outcome_kind::committed || x->is_dropped)
          return;
        on_page(x, messaging::decode<messaging::outgoing_page>(answer.reply.view()));
        if (was_due)
          schedule(x);
      },
      [x](const caf::error&) { x->is_reading = x->is_due = false; });
}

void message_relay::on_page(const sender_ptr& x, messaging::outgoing_page page) {
  // A hold expires by the log's time, which only an entry advances.
  if (page.is_held && now_ns() >= x->next_empty_command_ns) {
    x->next_empty_command_ns = now_ns() + context_.timeouts_ns(1);
    propose(x, encode_nothing(), [](bool) {});
  }
  for (auto& batch : page.batches) {
    shipment next{x, std::move(batch)};
    progress_of(next).is_busy = true;
    dispatch(std::move(next));
  }
  if (page.has_more)
    schedule(x);
}

void message_relay::propose(const sender_ptr& x, shared_bytes payload,
                            const std::function<void(bool)>& then) {
  request(x->replica, caf::infinite, caucus::command{.payload = std::move(payload)})
    .then([then](const outcome& answer) { then(answer.kind == outcome_kind::committed); },
          [then](const caf::error&) { then(false); });
}

void message_relay::settle(const sender_ptr& x) {
  if (x->receipts.empty() || x->is_settling || x->is_dropped || now_ns() < x->next_empty_command_ns)
    return;
  x->is_settling = true;
  x->unsettled = 0;
  const auto fitting = std::clamp<size_t>(context_.node.options.proposal_bytes_max / receipt_bytes,
                                          1, settled_receipts_max);
  const auto end =
    x->receipts.begin() + static_cast<ptrdiff_t>(std::min(x->receipts.size(), fitting));
  const messaging::settlement sent{x->receipts.begin(), end};
  x->receipts.erase(x->receipts.begin(), end);
  propose(x, encode_own(commands::settle, sent), [this, x, sent](bool is_committed) {
    x->is_settling = false;
    if (!is_committed) {
      x->receipts.insert(x->receipts.begin(), sent.begin(), sent.end());
      return;
    }
    std::set<uint64_t> pending;
    for (const auto& [id, receipt] : x->receipts)
      pending.insert(id);
    // The queue's own front is now where its cursor was, or behind the dead letters.
    for (const auto& [id, receipt] : sent)
      if (const auto queue = x->queues.find(id); queue != x->queues.end()
                                                 && (receipt.is_closed || !queue->second.is_busy)
                                                 && !pending.contains(id) && !x->is_reading)
        x->queues.erase(queue);
      else if (queue != x->queues.end() && receipt.is_closed)
        queue->second = {{0, relay_batch_max}};
    if (x->receipts.size() >= settled_receipts_max)
      settle(x);
  });
}

message_relay::queue_progress& message_relay::progress_of(const shipment& x) {
  return x.from->queues.try_emplace(x.batch.queue, queue_progress{{0, relay_batch_max}})
    .first->second;
}

void message_relay::release(const shipment& x, bool pauses) {
  auto& queue = progress_of(x);
  queue.is_busy = false;
  queue.is_paused = pauses;
  if (!pauses)
    schedule(x.from);
}

} // namespace caucus::cluster
