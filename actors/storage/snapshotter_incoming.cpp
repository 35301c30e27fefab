// Another part of snapshotter: what peers send.

#include "actors/storage/snapshot_boundary_codec.hpp"
#include "actors/storage/snapshotter.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// More at a time would only make all of them late.
constexpr size_t receiving_max = 8;
/// What isn't read for so long is closed.
constexpr std::chrono::seconds unused_after{60};
/// So many times as long a snapshot that has come in part waits for its sender.
constexpr uint32_t pauses_max = 10;

} // namespace

result<persistence::snapshot_offer> snapshotter::judge(node_id from,
                                                       const transport::bulk_message& x,
                                                       const transport::snapshot_offer& offered) {
  const auto identity = decode_snapshot_identity(offered.boundary.span());
  if (!identity || identity->name.group != x.group)
    return error{errc::malformed, "the offer doesn't say which snapshot it is"};
  if (identity->cluster != store_->cluster())
    return error{errc::identity_mismatch, "the snapshot belongs to another cluster"};
  if (!routing_->routes.find(x.group))
    return error{errc::no_such_group, "the group isn't open here"};
  if (!storage_->room.is_there())
    return error{errc::storage_full, storage_->room.why_not()};
  const persistence::snapshot_offer offer{*identity, offered.total_bytes};
  const auto found = receiving_.find(x.group);
  // One that nobody sends any more may never come: its leader is dead, and the next one has none as
  // new (N-04).
  const bool is_sent = found != receiving_.end() && !found->second->is_paused();
  const auto last = identity->name.last.index;
  if (is_sent
      && (found->second->index() > last
          || (found->second->index() == last && !found->second->comes_from(from))))
    return error{errc::already_exists, "a snapshot that is at least as new is being received"};
  if (found == receiving_.end() && receiving_.size() >= receiving_max) {
    const auto idle = std::find_if(receiving_.begin(), receiving_.end(),
                                   [](const auto& one) { return one.second->is_paused(); });
    if (idle == receiving_.end())
      return error{errc::proposal_dropped, "too many snapshots are being received; try again"};
    receiving_.erase(idle);
  }
  return offer;
}

void snapshotter::on_body(node_id from, const transport::bulk_message& x,
                          const transport::snapshot_offer& y) {
  const auto answer = [&](transport::snapshot_answer body) {
    tell(from, {x.group, x.transfer, std::move(body)});
  };
  auto offer = judge(from, x, y);
  if (!offer) {
    answer(transport::snapshot_answer{offer.reason().code, offer.reason().what, 0});
    return;
  }
  auto& known = receiving_[x.group];
  // What another leader sends may be other bytes, also at the same place: none are mixed (N-04).
  if (!known || !known->is_of(*offer)) {
    known = nullptr; // Removes what has come of it.
    auto made = incoming_snapshot::create(store_->directory(), *offer);
    if (!made) {
      note_failure(made.reason(), offer->file_bytes);
      receiving_.erase(x.group);
      answer(transport::snapshot_answer{made.reason().code, made.reason().what, 0});
      return;
    }
    known = *std::move(made);
  }
  known->go_on({from, x.transfer},
               storage_->transfers.begin(x.group, {.peer = from.value(),
                                                   .is_incoming = true,
                                                   .index = known->index().value(),
                                                   .bytes = known->received(),
                                                   .file_bytes = known->file_bytes()}));
  node_->log().info(
    "event=snapshot_offered group=" + std::to_string(x.group.value()) + " from="
    + std::to_string(from.value()) + " index=" + std::to_string(known->index().value()) + " bytes="
    + std::to_string(known->file_bytes()) + " resume_at=" + std::to_string(known->received()));
  answer(transport::snapshot_answer{errc::none, {}, known->received()});
}

void snapshotter::on_body(node_id from, const transport::bulk_message& x,
                          const transport::snapshot_chunk& y) {
  const auto answer = [&](transport::bulk_body body) {
    tell(from, {x.group, x.transfer, std::move(body)});
  };
  const auto found = receiving_.find(x.group);
  if (found == receiving_.end() || !found->second->comes_from({from, x.transfer})) {
    answer(transport::snapshot_done{errc::not_found, "this transfer was given up"});
    return;
  }
  auto& incoming = *found->second;
  if (auto taken = incoming.take(y); !taken) {
    note_failure(taken.reason(), incoming.file_bytes());
    answer(transport::snapshot_done{taken.reason().code, taken.reason().what});
    // One before it was lost: what is here is sound.
    if (taken.reason().code == errc::invalid_argument)
      suspend(incoming);
    else
      receiving_.erase(found);
    return;
  }
  if (!incoming.is_complete()) {
    answer(transport::snapshot_progress{incoming.received()});
    return;
  }
  const auto whole = std::move(found->second);
  receiving_.erase(found);
  auto got = whole->finish();
  if (!got) {
    note_failure(got.reason(), whole->file_bytes());
    answer(transport::snapshot_done{got.reason().code, got.reason().what});
    return;
  }
  node_->log().info("event=snapshot_received group=" + std::to_string(x.group.value())
                    + " from=" + std::to_string(from.value())
                    + " index=" + std::to_string(got->at.last.index.value())
                    + " bytes=" + std::to_string(whole->file_bytes()));
  if (auto replica = routing_->routes.find(x.group))
    send(replica, group_snapshot_received{*std::move(got)});
  answer(transport::snapshot_done{});
}

void snapshotter::suspend(incoming_snapshot& x) {
  x.pause();
  look_for_unused();
}

/// Each holds a file: also of one that is on its way from a peer that never comes back.
bool snapshotter::drop_unused() {
  const bool is_full = !storage_->room.is_there();
  bool is_some_left = readings_.close_unread();
  std::erase_if(receiving_, [&](const auto& one) {
    const bool goes =
      one.second->is_paused() && (one.second->count_pause() > pauses_max || is_full);
    is_some_left = is_some_left || (one.second->is_paused() && !goes);
    return goes;
  });
  return is_some_left;
}

void snapshotter::look_for_unused() {
  if (!std::exchange(is_looking_, true))
    delayed_send(this, unused_after, snapshot_drop_unused{});
}

} // namespace caucus
