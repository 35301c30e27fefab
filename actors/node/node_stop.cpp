// The second part of node_runtime: everything goes.

#include "actors/cluster/service.hpp"
#include "actors/json/text_sink.hpp"
#include "actors/node/deleted_states.hpp"
#include "actors/node/hand_over.hpp"
#include "actors/node/node_runtime.hpp"
#include "actors/storage/progress_file.hpp"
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
  static_cast<void>(release_all());
}

result<void> node_runtime::stop(std::chrono::milliseconds limit) {
  const stop_deadline until{system_, limit};
  const auto& wait_until = parts_.node->environment->wait_until;
  if (!begin_stop()) { // Another call stops it, or has left the rest to a thread.
    if (wait_until([this] { return has_ended_.load(); }, until.rest()))
      return {};
    return error{errc::timeout, what_still_runs()};
  }
  stop_groups(until);
  stop_services();
  if (wait_until([this] { return have_all_ended(); }, until.rest()))
    return release_all();
  const error left{errc::timeout, what_still_runs()};
  parts_.node->log().warning("event=stop_waits reason=\"" + left.what
                             + "; all else of the node has ended\"");
  if (stored_.states) // The caller may end the process now.
    static_cast<void>(
      copy_deleted_states(*stored_.states->tables, *stored_.directory, *parts_.node));
  end_later();
  return left;
}

bool node_runtime::begin_stop() {
  const std::lock_guard guard{mutex_};
  if (std::exchange(is_stopped_, true))
    return false;
  groups_.begin_stop();
  return true;
}

void node_runtime::stop_groups(const stop_deadline& until) {
  if (!parts_.node->supervisor) // The start failed before any actor was there.
    return;
  ports_.end_streams();
  parts_.reports->is_ending_calls = true;
  hand_over(*parts_.node, parts_.routing->routes, parts_.reports->led,
            until.share(std::chrono::milliseconds::max()));
  if (const auto are_reported = [this] { return !parts_.reports->has_unreported_calls; };
      awaits_calls_ && !are_reported())
    parts_.node->environment->wait_until(
      are_reported, until.share(std::chrono::milliseconds{parts_.node->options.drain_timeout_ms}));
  caf::anon_send(parts_.node->supervisor, node_stopping{});
  groups_.drain(until);
  ports_.await_streams(until.share(std::chrono::seconds{1}));
}

void node_runtime::stop_services() {
  ports_.close_http_ports(); // Also if the start has failed since: all wait for its end.
  if (!parts_.node->supervisor)
    return;
  parts_.node->is_stopping = true;
  if (cluster_)
    cluster_->stop();
  ports_.close_gateway();
  parts_.reports->on_leaders.finish(parts_.reports->board.size(), parts_.reports->unready,
                                    parts_.node->log());
  // Nothing may come in while actors disappear; after this the transport's thread is gone. An HTTP
  // handler may still run.
  parts_.peers->links->stop();
  ports_.pages().close();
  inbound_.release();
  for (const auto& outbox : spawner_.outboxes())
    outbox->close();
  caf::anon_send(parts_.storage->wal, wal_close{});
  auto end = [](const auto& who) { caf::anon_send_exit(who, caf::exit_reason::user_shutdown); };
  end(pulse_);
  end(control_);
  if (seeker_)
    end(seeker_);
  end(parts_.storage->reader);
  end(parts_.storage->snapshots);
  end(collector_);
  for (auto& [peer, link] : links_)
    end(link);
  for (const auto& dispatcher : parts_.routing->dispatchers)
    end(dispatcher.actor());
  end(parts_.peers->sender);
  end(parts_.node->supervisor);
}

bool node_runtime::have_all_ended() const {
  return threads_.census().is_empty() && spawner_.machines().is_empty() && !ports_.is_answering();
}

std::string node_runtime::what_still_runs() const {
  std::string told;
  const auto add = [&told](const std::string& what) { told += (told.empty() ? "" : "; ") + what; };
  if (const auto busy = spawner_.machines().at_work(); !busy.empty())
    add(name_groups(busy));
  for (const auto& x : parts_.reports->actors->slow_calls())
    add("the handler of " + x->message + " for " + json_codec::quoted(x->actor)
        + " hasn't returned");
  if (ports_.is_answering()) {
    const auto path = ports_.pages().mounted().running();
    add(path.empty() ? "an HTTP handler hasn't returned"
                     : "the HTTP handler of " + path + " hasn't returned");
  }
  for (const auto& what : threads_.census().left())
    if (what != actor_census::anybody)
      add(what);
  if (told.empty())
    add(threads_.census().is_empty() ? "state machines haven't ended"
                                     : "actors of the node haven't ended");
  return told;
}

/// A machine that is busy is waited for: its thread can't be taken away.
void node_runtime::wait_for_all() {
  const auto& wait_until = parts_.node->environment->wait_until;
  const auto have_ended = [this] { return have_all_ended(); };
  if (wait_until(have_ended, std::chrono::seconds{5}))
    return;
  parts_.node->log().warning("event=stop_waits reason=\"" + what_still_runs()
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
      while (!self->parts_.node->environment->wait_until([&] { return self->have_all_ended(); },
                                                         std::chrono::hours{1})) {
      }
      static_cast<void>(self->release_all());
      self.reset();
      registry.dec_running();
    }}.detach();
  } catch (const std::system_error&) { // No thread for it: then all of it stays for good.
    static_cast<void>(new auto{std::move(self)});
    registry.dec_running();
  }
}

result<void> node_runtime::release_all() {
  groups_.close_handles();
  threads_.stop();
  links_.clear();
  groups_.clear();
  parts_.routing->routes.clear();
  parts_.storage->wal = nullptr;
  parts_.storage->reader = nullptr;
  parts_.storage->snapshots = nullptr;
  if (parts_.storage->progress)
    parts_.storage->progress->close();
  collector_ = nullptr;
  for (const auto& outbox : spawner_.outboxes())
    outbox->release();
  parts_.routing->dispatchers.clear();
  parts_.peers->sender = nullptr;
  pulse_ = nullptr;
  control_ = nullptr;
  seeker_ = nullptr;
  ports_.release();
  parts_.node->supervisor = nullptr;
  result<void> copied;
  if (stored_.states) {
    stored_.states->tables->look_for_deleted_files();
    copied = copy_deleted_states(*stored_.states->tables, *stored_.directory, *parts_.node);
    stored_.states->tables->close();
  }
  // The writer looks for deleted files only once a second.
  const auto log_remains = stored_.log ? std::exchange(stored_.log, {})->confirm() : result<void>{};
  // Who is opening a group may still be reading there.
  parts_.node->environment->wait_until([this] { return stored_.directory.use_count() <= 1; },
                                       std::chrono::minutes{1});

  stored_.directory.reset(); // Last: whoever starts next on it finds the log closed.
  has_ended_ = true;
  return copied ? log_remains : copied;
}

} // namespace caucus
