#include "apps/kv/watch/watch_hub.hpp"

#include <caf/send.hpp>

#include <algorithm>

namespace kv {

namespace {

using std::chrono::steady_clock;

constexpr size_t watches_max = 200'000;
/// What may wait for a client before its watches fall behind.
constexpr size_t waiting_bytes_max = size_t{4} << 20;
/// Until a question that the replica has refused is asked again.
constexpr std::chrono::milliseconds refusal_pause{100};
/// Of the questions about the past that are under way.
constexpr size_t asked_max = 4;
/// How long a watch that wants to know is left without a message.
constexpr std::chrono::minutes silence_max{10};
constexpr std::chrono::milliseconds leader_check_pause{250};

} // namespace

caf::behavior watch_hub::make_behavior() {
  return {
    [this](watch_open& x) { on_open(x); },
    [this](const watch_stream_news& x) { on_stream_news(x.stream); },
    [this](watch_look) {
      look();
      ask_for_past();
    },
    [this](watch_remind) {
      is_reminding_ = false;
      remind();
    },
    [this](watch_check_leader) { check_leader(); },
  };
}

void watch_hub::on_exit() {
  if (listener_)
    anon_send_exit(listener_, caf::exit_reason::user_shutdown);
  listener_ = nullptr;
  streams_.clear();
  static_cast<void>(live_.clear());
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
  const auto known = ids_.find(x.to.get());
  const auto id = known == ids_.end() ? add_stream(x.to) : known->second;
  // Of no change, but with the newest revision.
  request(own_, caf::infinite, changes_atom_v, INT64_MAX)
    .then([this, id, requests = std::move(x.requests)](
            const changes_answer& now) { begin(id, requests, now); },
          [this, id](const caf::error&) {
            if (const auto found = streams_.find(id); found != streams_.end())
              found->second.to->refuse(no_leader);
          });
}

uint64_t watch_hub::add_stream(const watch_sink_ptr& to) {
  if (!listener_)
    listen();
  const auto id = ++last_stream_;
  streams_[id].to = to;
  ids_[to.get()] = id;
  to->on_progress([id, hub = caf::actor{this}] { caf::anon_send(hub, watch_stream_news{id}); });
  if (to->needs_leader() && !std::exchange(is_checking_leader_, true))
    delayed_send(this, leader_check_pause, watch_check_leader{});
  return id;
}

void watch_hub::begin(uint64_t id, const std::vector<watch_request>& requests,
                      const changes_answer& now) {
  const auto found = streams_.find(id);
  if (found == streams_.end())
    return; // The client has gone.
  auto& in = found->second;
  for (const auto& one : requests) {
    if (const auto* wanted = std::get_if<watch_create>(&one)) {
      create(id, in, *wanted, now);
    } else if (const auto* canceled = std::get_if<watch_cancel>(&one)) {
      if (auto* x = find(id, canceled->id)) {
        write(
          id,
          {.from = cluster_->origin(), .revision = now.revision, .id = x->id, .is_canceled = true});
        end(*x);
      }
    } else {
      in.owed_progress = std::max(in.owed_progress, now.revision);
      owing_.insert(id);
    }
  }
  tell_progress(id);
  in.to->ask_for_more();
  look(); // What has happened since is told to those that were there.
}

void watch_hub::create(uint64_t id, stream& in, const watch_create& wanted,
                       const changes_answer& now) {
  const auto from = cluster_->origin();
  std::string_view wrong;
  if (wanted.keys.end && *wanted.keys.end <= wanted.keys.first)
    wrong = "mvcc: watcher range is empty";
  else if (wanted.id != 0 && in.watches.contains(wanted.id))
    wrong = "mvcc: duplicate watch ID provided on the WatchStream";
  else if (watches_ == watches_max)
    wrong = "this node has too many watches";
  if (!wrong.empty())
    return write(id, {.from = from,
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
  write(id, {.from = from, .revision = now.revision, .id = which, .is_created = true});
  auto& made = *(in.watches[which] = std::make_unique<kv::watch>(id, which, wanted, next));
  ++watches_;
  made.told = steady_clock::now();
  if (wanted.wants_progress && !std::exchange(is_reminding_, true))
    delayed_send(this, silence_max / 10, watch_remind{});
  if (next <= now.revision || in.is_full || (!live_.empty() && next <= known_)) {
    in.behind.insert(which);
    return catch_up(id, which);
  }
  if (live_.empty())
    known_ = now.revision;
  live_.add(made.wanted.keys, &made);
}

kv::watch* watch_hub::find(uint64_t id, int64_t which) {
  const auto in = streams_.find(id);
  if (in == streams_.end())
    return nullptr;
  const auto found = in->second.watches.find(which);
  return found == in->second.watches.end() ? nullptr : found->second.get();
}

// -- changes --------------------------------------------------------------------

void watch_hub::look() {
  if (live_.empty())
    return;
  if (std::exchange(is_looking_, true)) {
    looks_again_ = true;
    return;
  }
  looks_again_ = false;
  request(own_, caf::infinite, changes_atom_v, known_ + 1)
    .then(
      [this](const changes_answer& x) {
        is_looking_ = false;
        deliver(x);
        if (known_ < x.revision || looks_again_)
          look();
      },
      [this](const caf::error&) { // It has too much to do.
        is_looking_ = false;
        delayed_send(this, refusal_pause, watch_look{});
      });
}

void watch_hub::deliver(const changes_answer& x) {
  if (x.compacted > known_ + 1) // All are behind, and will hear that it is too late.
    for (auto* one : live_.clear()) {
      one->next = std::max(one->next, known_ + 1);
      streams_[one->stream].behind.insert(one->id);
      catch_up(one->stream, one->id);
    }
  const auto from = cluster_->origin();
  std::vector<kv::watch*> touched;
  for (const auto& [revision, changes] : x.changes) {
    if (revision <= known_)
      continue;
    for (const auto& one : changes)
      live_.for_each(one.key(), [&, revision = revision](kv::watch& to) {
        const bool is_first = !to.has_message();
        if (to.add(revision, one, from, x.revision) && is_first)
          touched.push_back(&to);
      });
    known_ = revision;
  }
  for (auto* one : touched)
    send(*one);
  for (const auto id : std::set<uint64_t>{owing_})
    tell_progress(id);
}

/// A few at a time: each may get some MiB of the past.
void watch_hub::catch_up(uint64_t id, int64_t which) {
  late_.emplace_back(id, which);
  ask_for_past();
}

void watch_hub::ask_for_past() {
  while (!late_.empty() && asked_ < asked_max) {
    const auto [id, which] = late_.front();
    late_.pop_front();
    const auto* x = find(id, which);
    if (x == nullptr || streams_[id].is_full)
      continue; // It comes again when its client has taken what waits.
    ++asked_;
    request(own_, caf::infinite, changes_atom_v, x->next)
      .then(
        [this, id = id, which = which, since = x->next](const changes_answer& past) {
          --asked_;
          deliver_past(id, which, since, past);
          ask_for_past();
        },
        [this, id = id, which = which](const caf::error&) {
          --asked_;
          late_.emplace_back(id, which);
          delayed_send(this, refusal_pause, watch_look{});
        });
  }
}

void watch_hub::deliver_past(uint64_t id, int64_t which, int64_t since, const changes_answer& x) {
  auto* to = find(id, which);
  if (to == nullptr || !streams_[id].behind.contains(which))
    return; // It was asked for twice.
  if (to->next < since)
    return; // It was asked for an earlier watch with this id.
  if (to->next < x.compacted) {
    write(id,
          {.from = cluster_->origin(), .id = which, .is_canceled = true, .compacted = x.compacted});
    return end(*to);
  }
  auto& in = streams_[id];
  const auto from = cluster_->origin();
  for (const auto& [revision, changes] : x.changes) {
    for (const auto& one : changes)
      if (to->wanted.keys.contains(one.key()))
        to->add(revision, one, from, x.revision);
    to->next = std::max(to->next, revision + 1);
  }
  const bool has_all = x.changes.empty() || x.changes.back().first == x.revision;
  if (has_all)
    to->next = std::max(to->next, x.revision + 1);
  if (to->has_message()) {
    in.owed_progress = std::max(in.owed_progress, to->next - 1);
    send(*to);
  }
  if (in.is_full)
    return;
  // The live ones may be further by now.
  if (!has_all || (!live_.empty() && known_ > x.revision))
    return catch_up(id, which);
  in.behind.erase(which);
  if (live_.empty())
    known_ = x.revision;
  live_.add(to->wanted.keys, to);
  tell_progress(id);
  look(); // What has happened since its answer was under way.
}

// -- streams --------------------------------------------------------------------

void watch_hub::send(kv::watch& to) {
  to.told = steady_clock::now();
  for (const auto& part : to.take_message())
    write(to.stream, part);
}

void watch_hub::write(uint64_t id, const watch_reply& message) {
  auto& in = streams_[id];
  if (in.to->write(message) <= waiting_bytes_max || std::exchange(in.is_full, true))
    return;
  for (const auto& [which, one] : in.watches)
    if (in.behind.insert(which).second)
      fall_behind(*one);
}

/// It has all that the live ones have, and will go on from there.
void watch_hub::fall_behind(kv::watch& x) {
  x.next = std::max(x.next, known_ + 1);
  live_.remove(x.wanted.keys, &x);
}

void watch_hub::on_stream_news(uint64_t id) {
  const auto found = streams_.find(id);
  if (found == streams_.end())
    return;
  auto& in = found->second;
  if (in.to->is_over()) {
    while (!in.watches.empty())
      end(*in.watches.begin()->second);
    owing_.erase(id);
    ids_.erase(in.to.get());
    streams_.erase(found);
    if (streams_.empty() && listener_) {
      anon_send_exit(listener_, caf::exit_reason::user_shutdown);
      listener_ = nullptr;
    }
    return;
  }
  if (!std::exchange(in.is_full, false))
    return;
  for (const auto which : std::set<int64_t>{in.behind})
    catch_up(id, which);
}

void watch_hub::end(kv::watch& x) {
  auto& in = streams_[x.stream];
  live_.remove(x.wanted.keys, &x);
  in.behind.erase(x.id);
  --watches_;
  in.watches.erase(x.id);
}

void watch_hub::tell_progress(uint64_t id) {
  if (!owing_.contains(id))
    return;
  const auto& in = streams_[id];
  if (!in.behind.empty() || (!live_.empty() && known_ < in.owed_progress))
    return;
  owing_.erase(id);
  // Never less than the events that it has: a client that reconnects goes on from here.
  write(id, {.from = cluster_->origin(), .revision = std::max(in.owed_progress, known_)});
}

void watch_hub::remind() {
  const auto now = steady_clock::now();
  bool has_some = false;
  for (auto& [id, in] : streams_)
    for (auto& [which, one] : in.watches) {
      has_some = has_some || one->wanted.wants_progress;
      if (!one->wanted.wants_progress || in.behind.contains(which) || now - one->told < silence_max)
        continue;
      one->told = now;
      write(id, {.from = cluster_->origin(), .revision = known_, .id = which});
    }
  if (has_some && !std::exchange(is_reminding_, true))
    delayed_send(this, silence_max / 10, watch_remind{});
}

/// A node that is cut off would tell of no change, and its clients would never know.
void watch_hub::check_leader() {
  const auto needs_leader = [](const auto& x) { return x.second.to->needs_leader(); };
  if (cluster_->is_leaderless())
    for (const auto& x : streams_)
      if (needs_leader(x))
        x.second.to->refuse(no_leader);
  is_checking_leader_ = std::any_of(streams_.begin(), streams_.end(), needs_leader);
  if (is_checking_leader_)
    delayed_send(this, leader_check_pause, watch_check_leader{});
}

} // namespace kv
