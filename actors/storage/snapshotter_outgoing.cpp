// Another part of snapshotter: what it sends to peers.

#include "actors/storage/snapshotter.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// To one peer at a time. More would make all of them late, and each has a file open.
constexpr size_t sending_max = 4;
/// A message that nobody answers for so long was lost: connections lose what they carried when
/// they end, and a peer may forget a transfer.
constexpr int64_t silence_max_ns = 10'000'000'000;

/// A snapshot that can't be opened, read or verified for this reason won't be the next time either.
bool is_damage(errc reason) {
  return reason == errc::malformed || reason == errc::wal_corrupt || reason == errc::io_failed
         || reason == errc::not_found;
}

} // namespace

void snapshotter::on_send(const snapshot_send& x) {
  const destination where{x.group.id, x.to};
  if (const auto found = sending_.find(where); found != sending_.end()) {
    const auto& sent = found->second;
    if (!sent.content.is_owed() || now_ns() - sent.moved_ns < silence_max_ns)
      return; // The core asks again from time to time.
    end(found, ending::refused, "the peer has not answered for 10 s");
  }
  if (is_busy(x.to))
    waiting_to_send_.insert_or_assign(where, x);
  else
    begin(where, x);
}

bool snapshotter::is_busy(node_id to) const {
  return std::count_if(sending_.begin(), sending_.end(),
                       [&](const auto& x) { return x.first.to == to; })
         >= static_cast<ptrdiff_t>(sending_max);
}

void snapshotter::begin(const destination& where, const snapshot_send& x) {
  auto opened = store_->open_file(x.group, x.what, persistence::snapshot_uid{uids_.next() | 1});
  if (!opened) {
    node_->log().warning("event=snapshot_not_sent group=" + std::to_string(x.group.id.value())
                         + " to=" + std::to_string(x.to.value()) + " reason=\""
                         + to_string(opened.reason()) + "\"");
    if (is_damage(opened.reason().code))
      send(x.replica, group_snapshot_damaged{x.what.at.last, opened.reason()});
    send(x.replica, group_snapshot_sent{x.to, false});
    return;
  }
  const transfer_id transfer{++last_transfer_};
  outgoing_snapshot content{x.group.id, transfer, *std::move(opened)};
  auto shown = storage_->transfers.begin(x.group.id, {.peer = x.to.value(),
                                                      .index = content.name().last.index.value(),
                                                      .file_bytes = content.file_bytes()});
  const auto added =
    sending_.emplace(where, sending{std::move(content), x.replica, now_ns(), std::move(shown)});
  advance(added.first);
}

void snapshotter::begin_waiting() {
  for (auto next = waiting_to_send_.begin(); next != waiting_to_send_.end();) {
    const auto which = next++;
    if (is_busy(which->first.to))
      continue;
    const auto waited = waiting_to_send_.extract(which);
    begin(waited.key(), waited.mapped());
  }
}

void snapshotter::advance(sendings::iterator which) {
  auto& content = which->second.content;
  which->second.shown->tell(content.received());
  const auto to = which->first.to;
  bool is_taken = true;
  const auto allowed = rate_.allowance(now_ns());
  auto sent = content.advance(
    [&](const transport::bulk_message& x) {
      is_taken = peers_->links->send_bulk(to, x);
      return is_taken;
    },
    allowed);
  if (!sent) {
    tell(to, {which->first.group, content.transfer(),
              transport::snapshot_done{sent.reason().code, to_string(sent.reason())}});
    end_unread(which, sent.reason());
    return;
  }
  if (*sent != 0)
    which->second.moved_ns = now_ns();
  rate_.spend(*sent);
  if (is_taken && content.has_more()) // Else the peer or its connection says when to go on.
    go_on_later();
}

void snapshotter::advance_all(node_id to) {
  for (auto next = sending_.begin(); next != sending_.end();) {
    const auto which = next++; // It may be gone afterwards.
    if (to == node_id{} || which->first.to == to)
      advance(which);
  }
}

void snapshotter::end(sendings::iterator which, ending how, std::string_view why) {
  const auto& [where, what] = *which;
  const auto total = what.content.file_bytes();
  const auto received = how == ending::sent ? total : what.content.received();
  const auto text = "group=" + std::to_string(where.group.value())
                    + " to=" + std::to_string(where.to.value())
                    + " index=" + std::to_string(what.content.name().last.index.value())
                    + " bytes=" + std::to_string(received) + "/" + std::to_string(total);
  if (how == ending::sent)
    node_->log().info("event=snapshot_sent " + text);
  else
    node_->log().warning("event=snapshot_not_sent " + text + " reason=\"" + std::string{why}
                         + "\"");
  if (how != ending::refused)
    send(what.replica, group_snapshot_sent{where.to, how == ending::sent});
  sending_.erase(which);
  if (!waiting_to_send_.empty())
    go_on_later();
}

void snapshotter::end_unread(sendings::iterator which, const error& why) {
  if (is_damage(why.code))
    send(which->second.replica, group_snapshot_damaged{which->second.content.name().last, why});
  end(which, ending::failed, to_string(why));
}

snapshotter::sendings::iterator snapshotter::find(node_id to, const transport::bulk_message& x) {
  const auto found = sending_.find({x.group, to});
  const bool is_it = found != sending_.end() && found->second.content.transfer() == x.transfer;
  return is_it ? found : sending_.end();
}

void snapshotter::on_body(node_id from, const transport::bulk_message& x,
                          const transport::snapshot_answer& y) {
  const auto which = find(from, x);
  if (which == sending_.end())
    return;
  which->second.moved_ns = now_ns();
  if (which->second.content.on_answer(y))
    advance(which);
  else
    end(which, ending::refused,
        y.refused == errc::none ? "the peer's answer makes no sense" : y.reason);
}

void snapshotter::on_body(node_id from, const transport::bulk_message& x,
                          const transport::snapshot_progress& y) {
  const auto which = find(from, x);
  if (which == sending_.end())
    return;
  which->second.moved_ns = now_ns();
  if (which->second.content.on_progress(y))
    advance(which);
  else
    end(which, ending::refused, "the peer's progress report makes no sense");
}

void snapshotter::on_body(node_id from, const transport::bulk_message& x,
                          const transport::snapshot_done& y) {
  if (const auto which = find(from, x); which != sending_.end()) {
    // What came wrong there may be wrong here. Who sends doesn't check: that would cost every
    // transfer what only this one needs.
    const auto sound =
      y.failed == errc::malformed ? which->second.content.verify() : result<void>{};
    if (sound)
      end(which, y.failed == errc::none ? ending::sent : ending::refused, y.reason);
    else
      end_unread(which, sound.reason());
  } else if (const auto found = receiving_.find(x.group);
             found != receiving_.end() && found->second->comes_from({from, x.transfer}))
    receiving_.erase(found); // Its sender can't read it.
}

} // namespace caucus
