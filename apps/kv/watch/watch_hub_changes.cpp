// The other half of watch_hub: reading changes, and sending them.

#include "apps/kv/watch/watch_hub.hpp"

#include <algorithm>

namespace kv {

namespace {

/// Of the questions about the past that are under way: each may get some MiB.
constexpr size_t asked_max = 4;
/// A client that has taken everything gets so much even while others have used up the budget.
constexpr size_t small_bytes = size_t{4} << 10;

} // namespace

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
      [this, after = known_](const changes_answer& x) {
        is_looking_ = false;
        history_ms_ = x.history_ms;
        if (after <= known_) // Otherwise all watches have ended, and others are live now.
          deliver(x);
        if (known_ < x.revision || looks_again_)
          look();
      },
      [this](const caf::error&) { // It has too much to do.
        is_looking_ = false;
        looks_again_ = true;
      });
}

void watch_hub::deliver(const changes_answer& x) {
  if (x.oldest > known_ + 1) { // All are behind, and most will hear that it is too late.
    for (auto* one : live_.clear()) {
      one->next = std::max(one->next, known_ + 1);
      fall_behind(*one);
      catch_up(one->stream);
    }
    return;
  }
  struct match {
    kv::watch* watch;
    size_t first; ///< Places in `x.changes`.
    size_t last;
  };
  std::map<std::pair<uint64_t, int64_t>, match> matches;
  for (size_t i = 0; i < x.changes.size(); ++i)
    if (x.changes[i].first > known_)
      for (const auto& one : x.changes[i].second)
        live_.for_each(one.key(), [&](kv::watch& to) {
          matches.try_emplace({to.stream, to.id}, match{&to, i, i}).first->second.last = i;
        });
  for (const auto& [place, found] : matches) {
    auto& to = *found.watch;
    // It has no changes before this one, so it can go on from there even if those are forgotten.
    to.next = std::max(to.next, x.changes[found.first].first);
    if (send_changes(streams_[to.stream], to, x, found.first, found.last + 1))
      continue;
    live_.remove(to.wanted.keys, &to);
    fall_behind(to);
    catch_up(to.stream);
  }
  known_ = std::max(known_, x.through());
  for (const auto id : std::set<uint64_t>{owing_})
    tell_progress(id);
}

bool watch_hub::has_room(const stream& in) {
  return in.waiting_bytes <= limits_.stream_waiting && budget_->has_room(0, clock().now());
}

bool watch_hub::send_changes(stream& in, kv::watch& to, const changes_answer& x, size_t first,
                             size_t end) {
  const bool takes_any = has_room(in);
  if (!takes_any && in.waiting_bytes != 0)
    return false;
  watch_messages messages{to, cluster_->origin()};
  for (auto i = first; i < end; ++i) {
    messages.add(x.changes[i].first, x.changes[i].second);
    if (!takes_any && messages.bytes() > small_bytes)
      return false;
  }
  for (const auto& message : messages.take(x.through())) {
    write(in, message);
    to.told = clock().now();
  }
  to.next = std::max(to.next, x.through() + 1);
  return true;
}

void watch_hub::make_live(kv::watch& x, int64_t through) {
  if (live_.empty())
    known_ = through;
  if (x.next <= known_) // The live ones are further by now.
    fall_behind(x);
  else
    live_.add(x.wanted.keys, &x);
}

void watch_hub::fall_behind(kv::watch& x) { streams_[x.stream].behind.emplace(x.next, x.id); }

void watch_hub::catch_up(uint64_t id) {
  auto& in = streams_[id];
  if (!in.behind.empty() && in.waiting_bytes <= limits_.stream_waiting
      && !std::exchange(in.is_queued, true))
    late_.push_back(id);
  ask_for_past();
}

void watch_hub::ask_for_past() {
  while (!late_.empty() && asked_ < asked_max && budget_->has_room(0, clock().now())) {
    const auto id = late_.front();
    late_.pop_front();
    const auto found = streams_.find(id);
    if (found == streams_.end())
      continue;
    auto& in = found->second;
    in.is_queued = !in.behind.empty() && in.waiting_bytes <= limits_.stream_waiting;
    if (!in.is_queued) // It comes again when its client has taken what waits.
      continue;
    ++asked_;
    const auto since = in.behind.begin()->first;
    request(own_, caf::infinite, changes_atom_v, since)
      .then(
        [this, id, since](const changes_answer& past) {
          --asked_;
          if (streams_.contains(id))
            deliver_past(id, since, past);
          ask_for_past();
        },
        [this, id](const caf::error&) { // The next tick asks again.
          --asked_;
          late_.push_back(id);
        });
  }
}

/// One answer serves all watches of the stream that need it.
void watch_hub::deliver_past(uint64_t id, int64_t since, const changes_answer& x) {
  auto& in = streams_[id];
  in.is_queued = false;
  const bool has_all = x.through() == x.revision;
  std::vector<kv::watch*> served;
  for (auto next = in.behind.lower_bound({since, INT64_MIN});
       next != in.behind.end() && (has_all || next->first <= x.through());) {
    auto& to = in.watches.at(next->second);
    if (to.next < x.oldest) {
      ++next;
      write(
        in,
        {.from = cluster_->origin(), .id = to.id, .is_canceled = true, .compacted = x.compacted});
      end(to);
      continue;
    }
    if (!send_changes(in, to, x, 0, x.changes.size()))
      break;
    next = in.behind.erase(next);
    served.push_back(&to);
  }
  for (auto* one : served)
    if (has_all)
      make_live(*one, x.revision);
    else
      fall_behind(*one);
  tell_progress(id);
  catch_up(id);
  look(); // What has happened since its answer was under way.
}

} // namespace kv
