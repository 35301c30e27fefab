// The last part of node_runtime: everything goes.

#include "actors/cluster/service.hpp"
#include "actors/gateway/actor_finder.hpp"
#include "actors/node/access/access_gate.hpp"
#include "actors/node/hand_over.hpp"
#include "actors/node/node_runtime.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"

#include <caf/send.hpp>

#include <algorithm>
#include <system_error>

namespace caucus {

namespace {

/// So many groups are named; all of them might hang.
constexpr size_t named_max = 8;

std::string name_groups(const std::map<std::string, uint64_t>& groups) {
  std::string told = groups.size() == 1 ? "a handler hasn't returned in group "
                                        : "handlers haven't returned in the groups ";
  auto next = groups.begin();
  for (size_t i = 0; i < std::min(groups.size(), named_max); ++i)
    told += (i == 0 ? "'" : ", '") + (next++)->first + "'";
  if (groups.size() > named_max)
    told += " and " + std::to_string(groups.size() - named_max) + " more";
  return told;
}

} // namespace

void node_runtime::stop() {
  if (!begin_stop())
    return;
  stop_groups(stop_deadline{system_});
  stop_services();
  wait_for_all();
  release_all();
}

result<void> node_runtime::stop(std::chrono::milliseconds limit) {
  const stop_deadline until{system_, limit};
  const auto& wait_until = context_->environment->wait_until;
  if (!begin_stop()) { // Another call stops it, or has left the rest to a thread.
    if (wait_until([this] { return has_ended_.load(); }, until.rest()))
      return {};
    return error{errc::timeout, what_still_runs()};
  }
  stop_groups(until);
  stop_services();
  if (wait_until([this] { return have_all_ended(); }, until.rest())) {
    release_all();
    return {};
  }
  const error left{errc::timeout, what_still_runs()};
  context_->log().warning("event=stop_waits reason=\"" + left.what
                          + "; all else of the node has ended\"");
  end_later();
  return left;
}

bool node_runtime::begin_stop() {
  const std::lock_guard guard{mutex_};
  if (std::exchange(is_stopped_, true))
    return false;
  group_was_made_.notify_all();
  return true;
}

void node_runtime::stop_groups(const stop_deadline& until) {
  if (!context_->supervisor) // The start failed before any actor was there.
    return;
  hand_over(*context_, until.share(std::chrono::milliseconds::max()));
  caf::anon_send(context_->supervisor, node_stopping{});
  auto& environment = *context_->environment;
  for (auto& [name, opened] : typed_)
    opened.room->close();
  const auto close_groups = [this] {
    for (auto& [name, group] : groups_)
      group.room->close();
  };
  // Nobody waits for what the node has told the directory: it may have no majority any more.
  const auto is_idle = [](auto& x) {
    return x.second.room->commands() == 0 || x.first == directory_name;
  };
  environment.wait_until(
    [&] { // What replicated actors have accepted their clients still have to ask the groups for.
      if (!std::all_of(typed_.begin(), typed_.end(), is_idle))
        return false;
      close_groups();
      return std::all_of(groups_.begin(), groups_.end(), is_idle);
    },
    until.share(std::chrono::milliseconds{context_->options.drain_timeout_ms}));
  close_groups();
  for (auto& [name, opened] : typed_) { // Ends the clients, too: nobody else knows them.
    auto* handle = static_cast<typed_handle*>(opened.handle->get());
    handle->cleanup(caf::exit_reason::user_shutdown, nullptr);
    caf::anon_send_exit(opened.runner, caf::exit_reason::user_shutdown);
  }
  typed_.clear();
  for (auto& [name, group] : groups_)
    caf::anon_send(group.replica, group_fault{{errc::node_stopped, "the node is stopping"}});
}

void node_runtime::stop_services() {
  if (admin_port_) // Also if the start has failed since: all wait for its end.
    admin_port_->close();
  if (!context_->supervisor)
    return;
  context_->is_stopping = true;
  if (cluster_)
    cluster_->stop();
  if (actor_finder_)
    actor_finder_->close();
  context_->on_leaders.finish(context_->board.size(), context_->unready, context_->log());
  // Nothing may come in while actors disappear; after this the transport's thread is gone. An HTTP
  // handler may still run.
  context_->links->stop();
  pages_.close();
  inbound_.release();
  for (const auto& outbox : outboxes_)
    outbox->close();
  caf::anon_send(context_->wal, wal_close{});
  auto end = [](const auto& who) { caf::anon_send_exit(who, caf::exit_reason::user_shutdown); };
  end(context_->pulse);
  end(control_);
  if (seeker_)
    end(seeker_);
  end(context_->reader);
  end(context_->snapshots);
  end(context_->collector);
  for (auto& [peer, link] : links_)
    end(link);
  for (const auto& dispatcher : context_->dispatchers)
    end(dispatcher.actor());
  end(context_->sender);
  end(context_->supervisor);
}

bool node_runtime::have_all_ended() const {
  return census_.is_empty() && machines_->is_empty() && !is_answering();
}

bool node_runtime::is_answering() const {
  return (context_->links && context_->links->has_busy_visitors())
         || (admin_port_ && !admin_port_->has_ended());
}

std::string node_runtime::what_still_runs() const {
  std::string told;
  const auto add = [&told](const std::string& what) { told += (told.empty() ? "" : "; ") + what; };
  if (const auto busy = machines_->at_work(); !busy.empty())
    add(name_groups(busy));
  if (is_answering()) {
    const auto path = pages_.mounted().running();
    add(path.empty() ? "an HTTP handler hasn't returned"
                     : "the HTTP handler of " + path + " hasn't returned");
  }
  for (const auto& what : census_.left())
    if (what != actor_census::anybody)
      add(what);
  if (told.empty())
    add(census_.is_empty() ? "state machines haven't ended" : "actors of the node haven't ended");
  return told;
}

/// A machine that is busy is waited for: its thread can't be taken away.
void node_runtime::wait_for_all() {
  const auto& wait_until = context_->environment->wait_until;
  const auto have_ended = [this] { return have_all_ended(); };
  if (wait_until(have_ended, std::chrono::seconds{5}))
    return;
  context_->log().warning("event=stop_waits reason=\"" + what_still_runs()
                          + "; the node ends when that does\"");
  wait_until(have_ended, std::chrono::hours{24});
}

void node_runtime::end_later() {
  // Until then nothing may go that the late ones use: this node, its workers, the actor system.
  // ~actor_system waits until no actor runs, and this counts as one.
  auto& registry = system_.registry();
  registry.inc_running();
  auto self = shared_from_this();
  try {
    std::thread{[self, &registry]() mutable {
      while (!self->context_->environment->wait_until([&] { return self->have_all_ended(); },
                                                      std::chrono::hours{1})) {
      }
      self->release_all();
      self.reset();
      registry.dec_running();
    }}.detach();
  } catch (const std::system_error&) { // No thread for it: then all of it stays for good.
    static_cast<void>(new auto{std::move(self)});
    registry.dec_running();
  }
}

void node_runtime::release_all() {
  for (auto& [name, group] : groups_) {
    auto* handle = caf::actor_cast<caf::abstract_actor*>(group.handle);
    static_cast<group_handle*>(handle)->close();
    static_cast<group_handle*>(handle)->cleanup(caf::exit_reason::user_shutdown, nullptr);
  }
  if (access_)
    access_->stop();
  watch_.stop();
  for (auto& thread : workers_)
    thread->stop();
  if (machine_worker_)
    machine_worker_->stop();
  for (auto& thread : own_threads_)
    thread->stop();
  links_.clear();
  groups_.clear();
  context_->routes.clear();
  context_->wal = nullptr;
  context_->reader = nullptr;
  context_->snapshots = nullptr;
  context_->collector = nullptr;
  for (const auto& outbox : outboxes_)
    outbox->release();
  context_->dispatchers.clear();
  context_->sender = nullptr;
  context_->pulse = nullptr;
  control_ = nullptr;
  seeker_ = nullptr;
  admin_port_.reset();
  pages_.set_control_handler(nullptr);
  context_->supervisor = nullptr;
  // Who is opening a group may still be reading there.
  context_->environment->wait_until([this] { return directory_.use_count() <= 1; },
                                    std::chrono::minutes{1});
  directory_.reset(); // Last: whoever starts next on it finds the log closed.
  has_ended_ = true;
}

} // namespace caucus
