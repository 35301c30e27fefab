// The part of watch_hub that reads changes from the replica and sends them to clients.

#include "apps/kv/watch/watch_hub.hpp"

#include <algorithm>

namespace kv {

namespace {

/// The limit for concurrent history reads, each of which may return several MiB.
constexpr size_t history_reads_max = 4;
/// A client without unsent messages gets this much even if others have exhausted the budget.
constexpr size_t guaranteed_send_bytes = size_t{4} << 10;

} // namespace

void watch_hub::poll_changes() {
  if (synced_.empty())
    return;
  if (std::exchange(is_polling_, true)) {
    needs_poll_ = true;
    return;
  }
  needs_poll_ = false;
  read_changes(
    synced_revision_ + 1,
    [this, polled_after = synced_revision_](const changes_answer& answer) {
      is_polling_ = false;
      history_ms_ = answer.history_ms;
      // Skips the answer if the synced watches were replaced by ones that need older changes.
      if (polled_after <= synced_revision_)
        deliver(answer);
      if (synced_revision_ < answer.revision || needs_poll_)
        poll_changes();
    },
    [this](const caf::error&) { // The replica is overloaded. The next tick retries.
      is_polling_ = false;
      needs_poll_ = true;
    });
}

void watch_hub::deliver(const changes_answer& answer) {
  // The next changes are compacted. Most watches will be canceled when they try to catch up.
  if (answer.oldest > synced_revision_ + 1) {
    for (auto* watcher : synced_.clear()) {
      watcher->next_revision = std::max(watcher->next_revision, synced_revision_ + 1);
      mark_unsynced(*watcher);
      catch_up(watcher->stream_id);
    }
    return;
  }
  struct match {
    kv::watch* watch;
    size_t first; ///< `first` and `last` are indexes into `answer.changes`.
    size_t last;
  };
  std::map<std::pair<uint64_t, int64_t>, match> matches;
  for (size_t i = 0; i < answer.changes.size(); ++i)
    if (answer.changes[i].first > synced_revision_)
      for (const auto& key_change : answer.changes[i].second)
        synced_.for_each(key_change.key(), [&](kv::watch& watcher) {
          matches.try_emplace({watcher.stream_id, watcher.id}, match{&watcher, i, i})
            .first->second.last = i;
        });
  for (const auto& [ids, found] : matches) {
    auto& watcher = *found.watch;
    // The watch has no events before this revision, so it can resume here even if earlier revisions
    // are compacted.
    watcher.next_revision = std::max(watcher.next_revision, answer.changes[found.first].first);
    if (send_changes(streams_[watcher.stream_id], watcher, answer, found.first, found.last + 1))
      continue;
    synced_.remove(watcher.options.keys, &watcher);
    mark_unsynced(watcher);
    catch_up(watcher.stream_id);
  }
  synced_revision_ = std::max(synced_revision_, answer.last_revision());
  for (const auto stream_id : std::set<uint64_t>{progress_requests_})
    answer_progress_request(stream_id);
}

bool watch_hub::has_room(const stream_state& stream) {
  return stream.unsent_bytes <= limits_.stream_unsent && budget_->has_room(0, clock().now());
}

bool watch_hub::send_changes(stream_state& stream, kv::watch& watcher, const changes_answer& answer,
                             size_t first, size_t end) {
  const bool has_budget = has_room(stream);
  if (!has_budget && stream.unsent_bytes != 0)
    return false;
  watch_messages messages{watcher, cluster_->origin()};
  for (auto i = first; i < end; ++i) {
    messages.add(answer.changes[i].first, answer.changes[i].second);
    if (!has_budget && messages.bytes() > guaranteed_send_bytes)
      return false;
  }
  for (const auto& message : messages.take(answer.last_revision())) {
    write(stream, message);
    watcher.last_sent = clock().now();
  }
  watcher.next_revision = std::max(watcher.next_revision, answer.last_revision() + 1);
  return true;
}

void watch_hub::mark_synced(kv::watch& watcher, int64_t last_revision) {
  if (synced_.empty())
    synced_revision_ = last_revision;
  // The synced watches have moved on in the meantime.
  if (watcher.next_revision <= synced_revision_)
    mark_unsynced(watcher);
  else
    synced_.add(watcher.options.keys, &watcher);
}

void watch_hub::mark_unsynced(kv::watch& watcher) {
  streams_[watcher.stream_id].unsynced.emplace(watcher.next_revision, watcher.id);
}

void watch_hub::catch_up(uint64_t stream_id) {
  auto& stream = streams_[stream_id];
  if (!stream.unsynced.empty() && stream.unsent_bytes <= limits_.stream_unsent
      && !std::exchange(stream.is_queued, true))
    catch_up_queue_.push_back(stream_id);
  read_history();
}

void watch_hub::read_history() {
  while (!catch_up_queue_.empty() && history_reads_ < history_reads_max
         && budget_->has_room(0, clock().now())) {
    const auto stream_id = catch_up_queue_.front();
    catch_up_queue_.pop_front();
    const auto found = streams_.find(stream_id);
    if (found == streams_.end())
      continue;
    auto& stream = found->second;
    stream.is_queued = !stream.unsynced.empty() && stream.unsent_bytes <= limits_.stream_unsent;
    // The stream is queued again once its client has received the unsent messages.
    if (!stream.is_queued)
      continue;
    ++history_reads_;
    const auto first_revision = stream.unsynced.begin()->first;
    read_changes(
      first_revision,
      [this, stream_id, first_revision](const changes_answer& answer) {
        --history_reads_;
        if (streams_.contains(stream_id))
          deliver_history(stream_id, first_revision, answer);
        read_history();
      },
      [this, stream_id](const caf::error&) { // The next tick retries.
        --history_reads_;
        catch_up_queue_.push_back(stream_id);
      });
  }
}

/// One history read serves all unsynced watches of the stream that it covers.
void watch_hub::deliver_history(uint64_t stream_id, int64_t first_revision,
                                const changes_answer& answer) {
  auto& stream = streams_[stream_id];
  stream.is_queued = false;
  const bool has_all = answer.last_revision() == answer.revision;
  std::vector<kv::watch*> served;
  for (auto it = stream.unsynced.lower_bound({first_revision, INT64_MIN});
       it != stream.unsynced.end() && (has_all || it->first <= answer.last_revision());) {
    auto& watcher = stream.watches.at(it->second);
    if (watcher.next_revision < answer.oldest) {
      ++it;
      write(stream, {.origin = cluster_->origin(),
                     .id = watcher.id,
                     .is_canceled = true,
                     .compacted = answer.compacted});
      remove_watch(watcher);
      continue;
    }
    if (!send_changes(stream, watcher, answer, 0, answer.changes.size()))
      break;
    it = stream.unsynced.erase(it);
    served.push_back(&watcher);
  }
  for (auto* watcher : served)
    if (has_all)
      mark_synced(*watcher, answer.revision);
    else
      mark_unsynced(*watcher);
  answer_progress_request(stream_id);
  catch_up(stream_id);
  poll_changes(); // Delivers the changes that were made during the history read.
}

} // namespace kv
