#include "apps/kv/watch/watch_hub.hpp"

#include <caf/send.hpp>

#include <algorithm>

namespace kv {

namespace {

constexpr std::chrono::milliseconds tick_period{100};
/// Every stream may have watches of so many bytes, whatever the others have.
constexpr size_t own_watch_bytes = 8 * watch_limits::watch_bytes;

size_t bytes_of(const watch_create& x) {
  return watch_limits::watch_bytes + 2 * x.keys.first.size()
         + (x.keys.end ? x.keys.end->size() : 0);
}

} // namespace

caf::behavior watch_hub::make_behavior() {
  return {
    [this](watch_open& x) { on_open(x); },
    [this](const watch_stream_news& x) { on_stream_news(x.stream); },
    [this](watch_look) { look(); },
    [this](const watch_close& x) {
      why_closed_ = x.why;
      if (x.why)
        for (const auto& [id, in] : streams_)
          in.to->refuse(*x.why);
    },
    [this](watch_tick) { on_tick(); },
  };
}

void watch_hub::on_exit() {
  if (listener_)
    anon_send_exit(listener_, caf::exit_reason::user_shutdown);
  listener_ = nullptr;
  static_cast<void>(live_.clear());
  streams_.clear();
}

/// Hears of all that is executed after the next question to the store.
void watch_hub::listen() {
  const auto tell = [](caucus::command_listener::pointer,
                       const caf::actor& to) -> caucus::command_listener::behavior_type {
    return {[to](const caucus::commands_executed&) { caf::anon_send(to, watch_look{}); }};
  };
  listener_ = system().spawn(tell, caf::actor{this});
  anon_send(group_, listener_);
}

void watch_hub::on_open(watch_open& x) {
  if (why_closed_)
    return x.to->refuse(*why_closed_);
  const auto known = ids_.find(x.to.get());
  const auto id = known == ids_.end() ? add_stream(x.to) : known->second;
  // Of no change, but with the newest revision.
  request(own_, caf::infinite, changes_atom_v, INT64_MAX)
    .then([this, id, requests = std::move(x.requests)](
            const changes_answer& now) { begin(id, requests, now); },
          [to = x.to](const caf::error&) { to->refuse(catching_up); });
}

uint64_t watch_hub::add_stream(const watch_sink_ptr& to) {
  if (!listener_)
    listen();
  const auto id = ++last_stream_;
  auto& in = streams_[id];
  in.to = to;
  in.share = budget_->open([to] { to->disconnect(); });
  ids_[to.get()] = id;
  to->on_progress([id, hub = caf::actor{this}] { caf::anon_send(hub, watch_stream_news{id}); });
  if (!std::exchange(is_ticking_, true))
    delayed_send(this, tick_period, watch_tick{});
  return id;
}

void watch_hub::begin(uint64_t id, const std::vector<watch_request>& requests,
                      const changes_answer& now) {
  const auto found = streams_.find(id);
  if (found == streams_.end())
    return; // The client has gone.
  auto& in = found->second;
  history_ms_ = now.history_ms;
  for (const auto& one : requests) {
    if (const auto* wanted = std::get_if<watch_create>(&one)) {
      create(id, in, *wanted, now);
    } else if (const auto* canceled = std::get_if<watch_cancel>(&one)) {
      if (const auto x = in.watches.find(canceled->id); x != in.watches.end()) {
        write(in, {.from = cluster_->origin(),
                   .revision = now.revision,
                   .id = x->first,
                   .is_canceled = true});
        end(x->second);
      }
    } else {
      in.owed_progress = std::max(in.owed_progress, now.revision);
      owing_.insert(id);
    }
  }
  tell_progress(id);
  in.to->ask_for_more();
  catch_up(id);
  look(); // What has happened since is told to those that were there.
}

/// A stream may have as much as is left for all others, so no client can take everything.
std::string_view watch_hub::why_refused(const stream& in, const watch_create& wanted) const {
  if (wanted.keys.end && *wanted.keys.end <= wanted.keys.first)
    return "mvcc: watcher range is empty";
  if (wanted.id != 0 && in.watches.contains(wanted.id))
    return "mvcc: duplicate watch ID provided on the WatchStream";
  if (wanted.has_unknown_filter)
    return "caucus-kv: a filter is neither NOPUT nor NODELETE";
  const auto left = limits_.watches - std::min(watch_bytes_, limits_.watches);
  if (in.watch_bytes + bytes_of(wanted) > std::max(left, own_watch_bytes))
    return "caucus-kv: this stream has too many watches: cancel some";
  return {};
}

void watch_hub::create(uint64_t id, stream& in, const watch_create& wanted,
                       const changes_answer& now) {
  const auto from = cluster_->origin();
  if (const auto wrong = why_refused(in, wanted); !wrong.empty())
    return write(in, {.from = from,
                      .revision = now.revision,
                      .is_created = true,
                      .is_canceled = true,
                      .reason = wrong});
  auto which = wanted.id;
  if (which == 0) {
    while (in.watches.contains(in.next_id))
      ++in.next_id;
    which = in.next_id++;
  }
  const auto next = wanted.start_revision == 0 ? now.revision + 1 : wanted.start_revision;
  write(in, {.from = from, .revision = now.revision, .id = which, .is_created = true});
  if (next < now.compacted)
    return write(in, {.from = from, .id = which, .is_canceled = true, .compacted = now.compacted});
  auto& made = in.watches[which] = {id, which, wanted, next, clock().now()};
  in.watch_bytes += bytes_of(wanted);
  watch_bytes_ += bytes_of(wanted);
  if (next > now.revision)
    make_live(made, now.revision);
  else
    fall_behind(made);
}

void watch_hub::write(stream& in, const watch_reply& message) {
  in.waiting_bytes = in.to->write(message);
  in.share->set_waiting(in.waiting_bytes, clock().now());
}

void watch_hub::on_stream_news(uint64_t id) {
  const auto found = streams_.find(id);
  if (found == streams_.end())
    return;
  auto& in = found->second;
  if (!in.to->is_over()) {
    in.waiting_bytes = in.to->waiting_bytes();
    in.share->set_waiting(0, clock().now()); // It hasn't stalled, even if more waits by now.
    in.share->set_waiting(in.waiting_bytes, clock().now());
    return catch_up(id);
  }
  while (!in.watches.empty())
    end(in.watches.begin()->second);
  owing_.erase(id);
  ids_.erase(in.to.get());
  streams_.erase(found);
  if (streams_.empty() && listener_) {
    anon_send_exit(listener_, caf::exit_reason::user_shutdown);
    listener_ = nullptr;
  }
}

void watch_hub::end(kv::watch& x) {
  auto& in = streams_[x.stream];
  if (in.behind.erase({x.next, x.id}) == 0)
    live_.remove(x.wanted.keys, &x);
  in.watch_bytes -= bytes_of(x.wanted);
  watch_bytes_ -= bytes_of(x.wanted);
  in.watches.erase(int64_t{x.id});
}

void watch_hub::on_tick() {
  // A node that is cut off would tell of no change, and its clients would never know.
  if (cluster_->is_leaderless())
    for (const auto& [id, in] : streams_)
      if (in.to->needs_leader())
        in.to->refuse(no_leader);
  tell_progress_to_idle();
  if (looks_again_) // The replica has refused a question.
    look();
  budget_->has_room(0, clock().now()); // Disconnects stalled clients if there is none.
  ask_for_past();
  is_ticking_ = !streams_.empty();
  if (is_ticking_)
    delayed_send(this, tick_period, watch_tick{});
}

/// A client resumes all its watches after this revision. So it is never below an event that one of
/// them has got, nor below the start of one: the answer waits until the node is that far.
void watch_hub::tell_progress(uint64_t id) {
  if (!owing_.contains(id))
    return;
  auto& in = streams_[id];
  if (!in.behind.empty() || (!in.watches.empty() && known_ < in.owed_progress))
    return;
  if (std::any_of(in.watches.begin(), in.watches.end(),
                  [this](const auto& x) { return x.second.next - 1 > known_; }))
    return;
  owing_.erase(id);
  write(in, {.from = cluster_->origin(), .revision = std::max(in.owed_progress, known_)});
}

void watch_hub::tell_progress_to_idle() {
  const auto now = clock().now();
  const std::chrono::milliseconds period{progress_period_ms(history_ms_)};
  if (now - idle_told_ < period / 8)
    return;
  idle_told_ = now;
  const auto from = cluster_->origin();
  for (auto& [id, in] : streams_)
    for (auto& [which, one] : in.watches)
      if (one.wanted.wants_progress && now - one.told >= period * 3 / 4 && one.next - 1 <= known_
          && !in.behind.contains({one.next, which}) && (in.waiting_bytes == 0 || has_room(in))) {
        one.told = now;
        write(in, {.from = from, .revision = known_, .id = which});
      }
}

} // namespace kv
