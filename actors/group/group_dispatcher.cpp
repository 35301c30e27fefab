#include "actors/group/group_dispatcher.hpp"

#include "actors/group/group_replica.hpp"
#include "actors/routing/delivery_cost.hpp"
#include "actors/routing/message_runs.hpp"
#include "actors/workers/deferred_wakes.hpp"

namespace caucus {

namespace {

constexpr size_t lists_per_turn = 16;
/// A longer list is left to the worker's thread, so that the network and the log go on meanwhile.
/// With several workers, those two threads would otherwise do the work of all.
size_t direct_items_max(const routing_context& routing) {
  return routing.dispatchers.size() > 1 ? 4 : 256;
}

/// Routes, ticks and the appends of an outbox name no other kind of replica.
group_replica& replica_behind(const replica_actor& handle) {
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-static-cast-downcast)
  return static_cast<group_replica&>(*caf::actor_cast<caf::abstract_actor*>(handle));
}

/// Calls `deliver(i, claimed)` for each position of a list, where `claimed` is null if the replica
/// has to get a message. Each replica is claimed one step early, and loaded into the CPU's cache
/// two steps early. `handle_at(i)` may be empty.
template <class HandleAt, class Deliver>
void for_each_claimed(size_t count, HandleAt handle_at, Deliver deliver) {
  const auto replica_at = [&](size_t i) {
    return i < count && handle_at(i) ? &replica_behind(handle_at(i)) : nullptr;
  };
  const auto claim = [&](size_t i) {
    auto* const replica = replica_at(i);
    const bool is_claimed = replica != nullptr && replica->try_claim_if_quick();
    if (auto* const ahead = replica_at(i + 1))
      ahead->prefetch_object();
    return is_claimed ? replica : nullptr;
  };
  auto* next = claim(0);
  for (size_t i = 0; i < count; ++i) {
    auto* const claimed = next;
    // A message must be in its mailbox before the same replica can be claimed for a later one.
    next = claimed != nullptr ? claim(i + 1) : nullptr;
    deliver(i, claimed);
    if (claimed == nullptr)
      next = claim(i + 1);
  }
}

} // namespace

group_dispatcher::group_dispatcher(caf::actor_config& cfg, spelling::run_queue* home, size_t worker,
                                   std::shared_ptr<group_outbox> outbox, node_context_ptr node,
                                   routing_context_ptr routing)
  : on_worker{cfg, home},
    worker_{worker},
    outbox_{std::move(outbox)},
    node_{std::move(node)},
    routing_{std::move(routing)} {}

dispatcher_actor::behavior_type group_dispatcher::make_behavior() {
  return {
    [this](dispatch_received& frame) { take_turn([&] { deliver(frame); }); },
    [this](dispatch_persisted& synced) { take_turn([&] { deliver(synced.all); }); },
    [this](dispatch_flush) { outbox_->flush(); },
    [this](dispatch_ticks& due) {
      take_turn([&] { deliver(due.all); });
      outbox_->flush_log();
    },
    [this](const group_peer_down& x) { tell_all(x); },
    [this](const group_peer_up& x) { tell_all(x); },
  };
}

bool group_dispatcher::try_claim_for(const dispatch_received& frame) {
  return frame.messages.size() <= direct_items_max(*routing_) && try_claim();
}

bool group_dispatcher::try_claim_for(const dispatch_persisted& synced) {
  return synced.all.size() <= direct_items_max(*routing_) && try_claim();
}

void group_dispatcher::handle_claimed(dispatch_received& frame) noexcept {
  run_claimed([&] { take_turn([&] { deliver(frame); }); });
}

void group_dispatcher::handle_claimed(dispatch_persisted& synced) noexcept {
  run_claimed([&] { take_turn([&] { deliver(synced.all); }); });
}

void group_dispatcher::on_exit() {
  outbox_->close();
  receivers_.clear();
}

caf::resumable::resume_result group_dispatcher::resume(spelling::run_queue* host, size_t messages) {
  return dispatcher_actor::base::resume(host, std::min(messages, lists_per_turn));
}

template <class F>
void group_dispatcher::take_turn(F&& deliver_list) {
  const bool must_flush = outbox_->postpone_flush();
  {
    const deferred_wakes until_all_are_queued; // Queries go straight to their machines.
    deliver_list();
  }
  if (mailbox().empty())
    outbox_->flush();
  else if (must_flush)
    send(this, dispatch_flush{});
}

void group_dispatcher::deliver(dispatch_received& frame) {
  const auto now = node_->read_clocks(clock().now());
  routing_->routes.find_all(frame.messages, receivers_);
  std::span rest{frame.messages};
  for_each_claimed(
    receivers_.size(), [this](size_t i) -> const auto& { return receivers_[i]; },
    [&](size_t i, group_replica* claimed) {
      const auto replica = std::move(receivers_[i]);
      const auto run = first_run(rest);
      rest = rest.subspan(run.size());
      if (claimed != nullptr)
        claimed->handle_claimed(frame.from, run, now);
      else if (replica)
        enqueue_run(replica, frame, run);
      else
        node_->metrics->inbound_dropped.fetch_add(run.size(), std::memory_order_relaxed);
    });
}

void group_dispatcher::enqueue_run(const replica_actor& replica, const dispatch_received& frame,
                                   std::span<transport::routed_message> run) {
  auto credit = frame.credit;
  if (run.size() < frame.messages.size()) { // A replica that is stuck must not keep the frame's.
    const auto bytes = delivery_cost(run);
    routing_->inbound->overdraw(bytes);
    credit = credit_of(routing_->inbound, bytes);
  }
  send(replica, group_received{frame.from, take_bodies(run), std::move(credit)});
}

template <class Message>
void group_dispatcher::deliver(std::vector<for_replica<Message>>& all) {
  const auto now = node_->read_clocks(clock().now());
  for_each_claimed(
    all.size(), [&](size_t i) -> const auto& { return all[i].replica; },
    [&](size_t i, group_replica* claimed) {
      const auto replica = std::move(all[i].replica);
      if (claimed != nullptr)
        claimed->handle_claimed(all[i].message, now);
      else
        send(replica, all[i].message);
    });
}

template <class Message>
void group_dispatcher::tell_all(const Message& what) {
  routing_->routes.for_each_group([&](group_id group, const replica_actor& replica) {
    if (routing_->worker_of(group) == worker_)
      send(replica, what);
  });
}

} // namespace caucus
