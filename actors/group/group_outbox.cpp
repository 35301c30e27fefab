#include "actors/group/group_outbox.hpp"

#include "actors/group/machine_host.hpp"
#include "actors/workers/deferred_wakes.hpp"

#include <caf/send.hpp>

#include <algorithm>

namespace caucus {

namespace {

/// So many appends that need no sync are sent without waiting for one that does.
constexpr size_t hints_max = 1024;
/// The I/O thread runs machines itself if they will probably need no longer than this together.
constexpr std::chrono::microseconds quick_machines_time{100};
/// With a shorter timeout, an election could begin before a blocked I/O thread is replaced.
constexpr std::chrono::milliseconds quick_machines_election_timeout_min{200};

/// Ends the claims. With `thread`, an idle worker isn't woken, and the machines run at once.
void schedule_machines(const std::vector<machine_host*>& claimed,
                       transport::replaceable_thread* thread) {
  deferred_wakes wakes;
  for (auto* machine : claimed) {
    machine->schedule();
    caf::intrusive_ptr_release(machine->ctrl());
  }
  wakes.run_here(thread, borrowed_turns::only_responses);
}

} // namespace

void group_outbox::open(receivers to, std::chrono::nanoseconds election_timeout) {
  const std::lock_guard guard{mutex_};
  to_ = std::move(to);
  may_run_machines_ = election_timeout >= quick_machines_election_timeout_min;
}

void group_outbox::close() {
  const std::lock_guard guard{mutex_};
  is_closed_ = true;
  send_all();
}

void group_outbox::release() {
  const std::lock_guard guard{mutex_};
  to_ = {};
}

void group_outbox::append(wal_append&& x) {
  const std::lock_guard guard{mutex_};
  if (appends_.empty())
    appends_.reserve(appends_expected_);
  must_sync_ = must_sync_ || x.batch.must_sync || appends_.size() >= hints_max;
  appends_.push_back(std::move(x));
  if (must_sync_ || is_closed_)
    ask_for_flush();
}

void group_outbox::send(group_id group, raft::ready& todo) {
  if (todo.messages.empty() && todo.heartbeats.empty() && todo.heartbeat_replies.empty())
    return;
  const std::lock_guard guard{mutex_};
  for (auto& x : todo.messages)
    add(group, x.to, std::move(x.body));
  for (const auto& x : todo.heartbeats)
    add(group, x.to, raft::heartbeat{x.term, x.commit, x.context});
  for (const auto& x : todo.heartbeat_replies)
    add(group, x.to, raft::heartbeat_reply{x.term, x.context, x.promise_ns});
  ask_for_flush();
}

void group_outbox::add(group_id group, node_id to, raft::message&& body) {
  auto list = std::ranges::find(messages_, to, &peer_messages::to);
  if (list == messages_.end()) {
    list = messages_.insert(list, {to, {}});
    list->messages.reserve(messages_expected_);
  }
  list->messages.push_back({group, std::move(body)});
}

void group_outbox::wake(machine_host& claimed) {
  const std::lock_guard guard{mutex_};
  machines_.push_back(&claimed);
  machines_time_ += claimed.expected_time();
  caf::intrusive_ptr_add_ref(claimed.ctrl());
  ask_for_flush();
}

void group_outbox::ask_for_flush() {
  if (is_closed_)
    send_all();
  else if (!std::exchange(is_flush_due_, true))
    caf::anon_send(to_.dispatcher.actor(), dispatch_flush{});
}

bool group_outbox::postpone_flush() {
  const std::lock_guard guard{mutex_};
  return !std::exchange(is_flush_due_, true);
}

void group_outbox::flush() {
  std::unique_lock lock{mutex_};
  is_flush_due_ = false;
  if (must_sync_)
    send_appends();
  wake_machines();
  if (messages_.empty())
    return;
  auto messages = take_messages();
  auto* const hub = to_.hub.claim_or_send(messages);
  lock.unlock();
  if (hub != nullptr)
    hub->handle_claimed(messages);
}

void group_outbox::flush_log() {
  const std::lock_guard guard{mutex_};
  send_appends();
}

void group_outbox::send_all() {
  send_appends();
  wake_machines();
  if (!messages_.empty())
    caf::anon_send(to_.hub.actor(), take_messages());
}

transport_send_all group_outbox::take_messages() {
  messages_expected_ = messages_.front().messages.size();
  return {std::exchange(messages_, {})};
}

void group_outbox::wake_machines() {
  if (machines_.empty())
    return;
  const bool are_quick = std::exchange(machines_time_, {}) <= quick_machines_time;
  if (!are_quick || !may_run_machines_
      || !transport::run_after_ready_events(std::bind_front(schedule_machines, machines_)))
    schedule_machines(machines_, nullptr);
  machines_.clear();
}

void group_outbox::send_appends() {
  must_sync_ = false;
  if (appends_.empty())
    return;
  appends_expected_ = appends_.size();
  caf::anon_send(to_.log, wal_append_all{std::exchange(appends_, {}), to_.dispatcher});
}

} // namespace caucus
