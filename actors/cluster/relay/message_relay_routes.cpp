// The other half of message_relay: finding receivers, and delivering to them.

#include "actors/call/own_commands.hpp"
#include "actors/cluster/relay/message_relay.hpp"
#include "actors/modules/mail/outgoing_queues.hpp"

namespace caucus::cluster {

namespace {

using messaging::queue_type;

/// Of one request to a receiver.
constexpr size_t shipped_bytes_max = size_t{512} << 10;
constexpr size_t shipped_batches_max = 64;
/// Receipts wait for the next tick unless they are for so many messages.
constexpr uint64_t unsettled_messages_max = 1000;
/// A program that starts may be about to open the group, or to offer the kind.
constexpr int64_t missing_timeouts = 3;

bool is_there(const catalog_copy::group_ptr& group) {
  return group && group->state != group_state::deleting;
}

/// What a failed call means for each of its commands.
outcome outcome_at(const result<call_answer>& answer, size_t position, size_t count) {
  const auto* all = answer ? std::get_if<std::vector<outcome>>(&*answer) : nullptr;
  if (all != nullptr && all->size() == count)
    return (*all)[position];
  return {.kind = outcome_kind::unknown,
          .reason = answer ? errc::malformed : answer.reason().code,
          .detail = answer ? "" : answer.reason().what};
}

} // namespace

void message_relay::dispatch(shipment x) {
  const auto destination = x.batch.destination;
  const auto group =
    x.batch.type == queue_type::routed ? context_.copy->find(destination) : nullptr;
  if (!is_there(group))
    return resolve(x);
  progress_of(x).missing_since_ns = 0;
  auto& to = links_[destination];
  if (!to.by || to.by->incarnation != group->incarnation()) {
    to.by = std::make_shared<route>(route{destination, group->incarnation()});
    to.is_known_as_actor = is_placed(group->generation);
  }
  to.used_ns = now_ns();
  to.waiting.push_back(std::move(x));
  ready_links_.insert(destination);
  arm();
}

std::optional<messaging::resolution> message_relay::look_up(const shipment& x) const {
  const auto& [queue, type, destination, end, content] = x.batch;
  const auto& copy = *context_.copy;
  const auto kind = kind_of(destination);
  const auto shards = copy.shard_count(kind);
  if (type == queue_type::unknown_kind ? shards != 0 : is_there(copy.find(destination)))
    return messaging::resolution{queue, true, shards};
  // An operator is about to restore one shard. Its actors mustn't seem to be gone.
  if (const auto shard = parse_shard_name(destination); shard && shard->count == shards)
    return std::nullopt;
  const auto all = copy.all();
  const auto offers = [&](const auto& node) { return node.second.kinds.contains(kind); };
  if (type == queue_type::unknown_kind && std::ranges::any_of(all->nodes, offers)
      && copy.list(kind + "/", "", 1).empty())
    return std::nullopt;
  return messaging::resolution{queue, false, 0, end};
}

void message_relay::resolve(const shipment& x) {
  const auto found = x.from->gauge.expired() ? std::nullopt : look_up(x);
  const auto commit = [this, x](const messaging::resolution& resolved) {
    propose(x.from, encode_own(commands::resolve, resolved), [this, x](bool is_committed) {
      release(x, !is_committed);
      if (is_committed)
        x.from->queues.erase(x.batch.queue);
    });
  };
  if (!found)
    return release(x, true);
  if (found->exists)
    return commit(*found);
  auto& since_ns = progress_of(x).missing_since_ns;
  if (since_ns == 0)
    since_ns = now_ns();
  if (now_ns() - since_ns < context_.timeouts_ns(missing_timeouts))
    return release(x, true);
  // Only a linearizable read shows that something doesn't exist.
  ask<uint64_t>(context_.client, catalog_request{lookup{}, context_.timeouts_ns(missing_timeouts)},
                [this, x, commit](const result<uint64_t>& read) {
                  const auto confirmed = read ? look_up(x) : std::nullopt;
                  if (!confirmed)
                    return release(x, true);
                  if (!confirmed->exists)
                    note_refusal(x, {errc::no_such_group, "the cluster doesn't have it"});
                  commit(*confirmed);
                });
}

void message_relay::check_is_actor(const std::string& destination, link& to) {
  to.is_busy = true;
  ask_group({to.by, handlers_request{}}, [this, destination,
                                          by = to.by](const result<call_answer>& answer) {
    auto& checked = links_.at(destination);
    checked.is_busy = false;
    checked.is_known_as_actor = answer && by == checked.by;
    ready_links_.insert(destination);
    arm();
    if (answer)
      return;
    for (const auto& x : std::exchange(checked.waiting, {})) {
      note_refusal(x, {errc::no_such_group,
                       "no replicated actor answers under this name: " + answer.reason().what});
      release(x, true);
    }
  });
}

void message_relay::deliver(const std::string& destination, link& to) {
  const auto sent = std::make_shared<std::vector<shipment>>();
  command_batch batch;
  for (size_t bytes = 0;
       !to.waiting.empty() && bytes < shipped_bytes_max && sent->size() < shipped_batches_max;
       to.waiting.pop_front()) {
    auto& content = to.waiting.front().batch.content;
    if (context_.peers.gate->level() >= feature_level::release_0_4)
      for (auto& x : content.messages)
        x.needs_fitting_answer = !x.message.on_result.name.empty();
    auto payload = encode_own(commands::deliver, content);
    bytes += payload.size();
    batch.commands.push_back({.payload = std::move(payload)});
    sent->push_back(std::move(to.waiting.front()));
  }
  to.is_busy = true;
  ask_group({to.by, std::move(batch)},
            [this, destination, sent](const result<call_answer>& answer) {
              links_.at(destination).is_busy = false;
              ready_links_.insert(destination);
              arm();
              for (size_t i = 0; i < sent->size(); ++i)
                on_outcome(std::move((*sent)[i]), outcome_at(answer, i, sent->size()));
            });
}

void message_relay::on_outcome(shipment x, const outcome& answer) {
  if (x.from->is_dropped)
    return;
  auto& messages = x.batch.content.messages;
  if (answer.kind == outcome_kind::committed) {
    if (const auto receipt = messaging::try_decode<messaging::receipt>(answer.reply.view()))
      return on_receipt(x, *receipt);
    return release(x, true);
  }
  const bool is_unreadable = answer.reason == errc::invalid_proposal;
  if ((is_unreadable || answer.reason == errc::proposal_too_large) && messages.size() > 1) {
    // Smaller batches find the message that the receiver refuses.
    progress_of(x).cursor.messages_max = static_cast<uint32_t>(messages.size() / 2);
    return release(x, false);
  }
  if (is_unreadable && !std::exchange(messages.front().is_unreadable, true))
    return dispatch(std::move(x)); // The receiver's log records the refusal, for all its replicas.
  // It waits for an upgrade. Other senders' batches must get through without it meanwhile.
  if (answer.reason == errc::change_too_early)
    progress_of(x).resume_ns = now_ns() + context_.timeouts_ns(1);
  if (answer.reason == errc::proposal_too_large || answer.reason == errc::rejected_by_machine
      || answer.reason == errc::change_too_early || answer.reason == errc::no_such_group)
    note_refusal(x, {answer.reason, answer.detail});
  release(x, true);
}

void message_relay::on_receipt(const shipment& x, const messaging::receipt& receipt) {
  auto& from = *x.from;
  auto& queue = progress_of(x);
  const auto& sent = x.batch.content;
  const bool is_complete = receipt.executed + 1 >= sent.first_number + sent.messages.size();
  queue.logged = errc::none;
  queue.cursor = {
    is_complete ? x.batch.end : 0,
    std::min(2 * queue.cursor.messages_max, messaging::outgoing_queues::batch_messages_max)};
  const auto earlier = std::ranges::find_if(from.receipts, [&](const auto& one) {
    return one.first == x.batch.queue && one.second.stream == receipt.stream;
  });
  if (earlier != from.receipts.end())
    earlier->second = receipt;
  else
    from.receipts.emplace_back(x.batch.queue, receipt);
  from.unsettled += sent.messages.size();
  if (receipt.is_closed) // The queue stays busy until the sender has made its dead letters.
    note_refusal(x, {errc::session_gap, "it has lost earlier messages; see caucus dead-letters"});
  else
    release(x, !is_complete);
  if (receipt.is_closed || from.unsettled >= unsettled_messages_max)
    settle(x.from);
}

void message_relay::note_refusal(const shipment& x, const error& why) {
  if (std::exchange(progress_of(x).logged, why.code) != why.code)
    context_.node.log().warning("group=" + x.from->group + " event=messages_not_delivered to="
                                + x.batch.destination + " reason=\"" + why.what + "\"");
}

} // namespace caucus::cluster
