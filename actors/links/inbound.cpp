#include "actors/links/inbound.hpp"

#include "actors/links/said_again.hpp"
#include "actors/routing/delivery_cost.hpp"
#include "actors/routing/message_runs.hpp"

#include <caf/send.hpp>

#include <format>

namespace caucus {

namespace {

/// Beyond this part of the budget the workers are late: some 30,000 small deliveries.
constexpr uint64_t crowded_part = 16;
/// Then a group that has so many before it gets no more of what is said again anyway.
constexpr uint32_t unlooked_max = 2;

/// Stands for an earlier directory of this node that no peer remembers.
constexpr directory_id forgotten_directory{~uint64_t{0}};

result<void> check_level(const transport::node_identity& peer, node_id self) {
  if (peer.said.speaks >= feature_level::oldest)
    return {};
  return error{errc::version_mismatch,
               std::format("node {} speaks feature level {}, but node {} needs {}: {}",
                           peer.node.value(), peer.said.speaks, self.value(), feature_level::oldest,
                           feature_level::how_to_upgrade)};
}

} // namespace

transport::introduction inbound::introduce(node_id to) {
  const auto recorded = node_.catalog_facts.storage_of(to);
  // A founder of the second cluster stops when it hears that it had an earlier directory. If this
  // node has never met it, there is none to name, so it gets a stand-in.
  const bool must_stop = peers_.other_cluster.includes(to) && !peers_.registry->directory_of(to);
  return {.speaks = peers_.gate->speaks(),
          .replaces = peers_.past->replaces(),
          .is_blank = peers_.past->is_blank(),
          .knows = must_stop ? forgotten_directory : peers_.registry->directory_told(to, now_ns()),
          .catalog = node_.catalog_facts.mark(),
          .recorded = recorded.id,
          .recorded_version = recorded.version};
}

int64_t inbound::now_ns() const {
  return node_.now(storage_.wal->home_system().clock().now()).mono_ns;
}

void inbound::on_reached(node_id peer) { peers_.past->reach(peer); }

void inbound::on_introduction(const transport::node_identity& peer) { hear_of_past(peer); }

bool inbound::has_other_catalog(const transport::node_identity& peer) const {
  const auto own = node_.catalog_facts.mark();
  return own != 0 && peer.said.catalog != 0 && peer.said.catalog != own;
}

bool inbound::shows_older_cluster(const transport::node_identity& peer) const {
  const auto& past = *peers_.past;
  const auto founding = peers_.registry->founding();
  if (!founding.id || !peer.said.knows || peer.said.knows == past.own())
    return false;
  // The list of members doesn't say that their cluster began with a backup or a survivor. So a
  // member that has lost its disk records another founding, with which it could never return.
  const bool lacks_origin =
    membership::origin_name(founding).empty() && !membership::origin_name(peer.founding).empty();
  if (peer.founding.id != founding.id && !lacks_origin)
    return false;
  if (past.is_news(peer.said.knows))
    return lacks_origin || past.has_founded();
  // A node that has founded its cluster alone has a catalog of its own, too.
  return past.is_first() && !node_.options.join && node_.options.members.size() == 1
         && !peers_.registry->has_met_anybody();
}

void inbound::hear_of_past(const transport::node_identity& from) {
  peers_.past->reach(from.node);
  if (peers_.registry->is_member(from.node)) { // Of strangers there may be any number.
    const bool has_our_founding = peers_.registry->is_of_our_cluster(from);
    const auto known = peers_.registry->directory_of(from.node);
    peers_.past->note_cluster(from.node, has_our_founding && !has_other_catalog(from));
    peers_.other_cluster.note(
      from.node, {.catalog = has_our_founding && has_other_catalog(from) ? from.said.catalog : 0,
                  .is_unmet = !known,
                  .has_begun_anew = known && known != from.directory && !from.said.replaces});
  }
  if (shows_older_cluster(from))
    own().disown_second_cluster(from.node);
  if (from.founding.id == peers_.registry->founding().id && !has_other_catalog(from)) {
    static_cast<void>(own().disown_if_old_copy(from.said.recorded, from.said.recorded_version));
    has_heard_peer_ = has_heard_peer_ || from.said.recorded;
  }
  const auto before = from.said.knows;
  if (!peers_.past->is_news(before) || !peers_.past->why_disowned().empty()
      || peers_.past->has_founded())
    return;
  replace_directory(before);
}

void inbound::replace_directory(directory_id before) {
  // Durable before any peer lets us in as the replacement: by then it knows this directory only.
  caf::anon_send(storage_.wal,
                 wal_pin_peer{{node_.options.id, before}, {}, [this, before] {
                                if (!peers_.past->is_news(before))
                                  return;
                                peers_.past->replace(before);
                                node_.log().warning(
                                  "event=directory_replaced node="
                                  + std::to_string(node_.options.id.value())
                                  + " action=\"none: this node began with an empty "
                                    "directory and votes in each group again once the "
                                    "group's leader has taken it in\"");
                              }});
}

void inbound::agree(const transport::node_identity& with) {
  const auto known = with.said.knows;
  const bool knows_no_other = known == directory_id{} || !peers_.past->is_news(known);
  // This peer may have only just begun to listen. `node_supervisor::listen` ends it on both.
  if (!node_.options.join && !peers_.past->has_founded())
    peers_.past->begin_listening();
  if (!knows_no_other || !peers_.past->agree(with.node))
    return;
  // With --join-at, an empty node asks its peers only if it has got an id that was in use. That
  // none of them remembers it proves nothing: those that did may have lost their disks, too.
  if (!node_.options.join_at.empty() && !peers_.past->has_founded())
    replace_directory(forgotten_directory);
  else
    become_first();
}

void inbound::end_listening() {
  if (peers_.past->why_disowned().empty() && peers_.past->end_listening())
    become_first();
}

void inbound::become_first() {
  auto founding = membership::founded_by({node_.options.id});
  if (node_.options.join || node_.options.members.size() != 1 || !peers_.registry->found(founding))
    founding = {}; // All others have recorded their founding at their start.
  caf::anon_send(storage_.wal, wal_pin_peer{{node_.options.id, {}}, founding, [this, founding] {
                                              if (founding.id)
                                                peers_.links->adopt(founding);
                                              peers_.past->become_first();
                                              routing_.routes.broadcast_news();
                                            }});
}

result<void> inbound::on_hello(const transport::node_identity& peer) {
  hear_of_past(peer);
  auto verdict = check_level(peer, node_.options.id);
  if (verdict)
    verdict = peers_.registry->judge(peer, now_ns());
  if ((verdict || peers_.registry->is_of_our_cluster(peer)) && has_other_catalog(peer))
    verdict = error{errc::identity_mismatch,
                    "node " + std::to_string(peer.node.value()) + " and node "
                      + std::to_string(node_.options.id.value())
                      + " belong to clusters that were founded separately: check the address, or "
                        "stop the node that should join the other cluster, and "
                      + how_to_rejoin};
  if (!verdict && (!peers_.registry->is_of_our_cluster(peer) || has_other_catalog(peer)))
    peers_.foreign.note_refusal(peer.node, verdict.reason().what, node_.lasting_ns());
  if (const auto why = peers_.past->why_disowned(); !why.empty())
    verdict = error{errc::identity_mismatch,
                    "node " + std::to_string(node_.options.id.value()) + " says: " + why};
  if (!verdict)
    caf::anon_send(link_of(peer.node), link_refused{peer.node, verdict.reason()});
  return verdict;
}

peer_link_actor inbound::link_of(node_id peer) const {
  std::lock_guard guard{mutex_};
  auto found = links_.find(peer);
  return found != links_.end() ? found->second : links_.at(node_id{});
}

void inbound::on_peer_up(const transport::node_identity& peer) {
  caf::anon_send(link_of(peer.node), link_up{peer});
  peers_.registry->note_up(peer);
  peers_.known.note_up(peer.node, node_.lasting_ns());
  peers_.gate->hear(peer.node, peer.said.speaks);
  caf::anon_send(node_.supervisor, node_level_heard{});
  agree(peer);
  if (peers_.registry->knows(peer)) {
    peers_.links->confirm_peer(peer.node, peer.directory);
    return;
  }
  auto unknown = peers_.registry->claim(peer);
  if (!unknown)
    return; // Another came first since this one's hello: nothing of it is delivered.
  // Not one vote of it counts before its directory is durably known: a wiped one could vote twice.
  // And a node that joins must know whose log it is about to take, or it could take two clusters'.
  caf::anon_send(storage_.wal,
                 wal_pin_peer{{peer.node, peer.directory}, *std::move(unknown), [this, peer] {
                                if (peers_.registry->pin(peer))
                                  adopt(peer);
                                peers_.links->confirm_peer(peer.node, peer.directory);
                              }});
}

void inbound::adopt(const transport::node_identity& from) {
  node_.log().info("event=cluster_joined founders=" + from.founding.members
                   + " told_by=" + std::to_string(from.node.value()));
  peers_.links->adopt(from.founding); // Before the peer's first message is delivered.
}

void inbound::on_peer_down(node_id peer, const error& reason) {
  peers_.registry->note_down(peer, now_ns());
  peers_.known.note_down(peer, reason, node_.lasting_ns());
  peers_.gate->lose(peer);
  if (reason.code == errc::unreachable || reason.code == errc::timeout)
    peers_.past->lose(peer);
  caf::anon_send(link_of(peer), link_down{peer, reason});
}

void inbound::on_peer_gone(node_id peer) {
  peers_.other_cluster.note(peer, {}); // It serves nobody now.
  caf::anon_send(link_of(peer), link_gone{});
}

void inbound::on_frame_error(node_id peer) {
  node_.metrics->frame_errors.count(peers_.registry->is_member(peer) ? peer : node_id{});
}

void inbound::on_messages(node_id from, message_list messages) {
  const auto is_call = [](const auto& x) { return x.group == calls_group; };
  const bool is_late = is_crowded();
  if (routing_.dispatchers.size() == 1 && !is_late && std::ranges::none_of(messages, is_call)) {
    dispatch(0, from, std::move(messages));
    return;
  }
  std::vector<message_list> by_worker(routing_.dispatchers.size());
  for (std::span rest{messages}; !rest.empty();) {
    const auto run = first_run(rest);
    rest = rest.subspan(run.size());
    if (is_late || is_call(run.front()))
      deliver_counted(from, {std::move_iterator{run.begin()}, std::move_iterator{run.end()}});
    else
      std::ranges::move(run, std::back_inserter(by_worker[routing_.worker_of(run.front().group)]));
  }
  for (size_t worker = 0; worker < by_worker.size(); ++worker)
    dispatch(worker, from, std::move(by_worker[worker]));
}

void inbound::dispatch(size_t worker, node_id from, message_list messages) {
  if (auto credit = admit(messages, nullptr))
    routing_.dispatchers[worker].deliver({from, std::move(messages), *std::move(credit)});
}

void inbound::deliver_counted(node_id from, message_list messages) {
  const auto group = messages.front().group;
  if (group == calls_group ? !on_call_ : !routing_.routes.find(group)) {
    drop(messages.size());
    return;
  }
  const auto& waiting = waiting_of(group);
  // Peers that are faster than we would otherwise fill the mailboxes with heartbeats and votes,
  // which come too late to be of use and make the next ones later still.
  if (is_crowded() && waiting->load(std::memory_order_relaxed) >= unlooked_max)
    drop(std::erase_if(messages, [](const auto& x) { return is_said_again(x.body); }));
  auto credit = admit(messages, waiting);
  if (!credit)
    return;
  if (group == calls_group)
    on_call_({from, take_bodies(messages), *std::move(credit)});
  else
    caf::anon_send(routing_.dispatchers[routing_.worker_of(group)].actor(),
                   dispatch_received{from, std::move(messages), *std::move(credit)});
}

std::optional<std::shared_ptr<void>> inbound::admit(const message_list& messages,
                                                    waiting_ptr waiting) {
  if (messages.empty())
    return std::nullopt;
  const auto bytes = delivery_cost(messages);
  if (!routing_.inbound->take(bytes)) {
    // Raft repairs what is lost; memory that is gone takes the process with it.
    drop(messages.size());
    return std::nullopt;
  }
  if (!waiting)
    return credit_of(routing_.inbound, bytes);
  waiting->fetch_add(1, std::memory_order_relaxed);
  return std::shared_ptr<void>{
    nullptr, [budget = routing_.inbound, bytes, waiting = std::move(waiting)](void*) {
      budget->give_back(bytes);
      waiting->fetch_sub(1, std::memory_order_relaxed);
    }};
}

const inbound::waiting_ptr& inbound::waiting_of(group_id group) {
  const auto found = waiting_.find(group.value());
  if (found != waiting_.end())
    return found->second;
  if (waiting_.size() >= waiting_max_) {
    std::erase_if(waiting_,
                  [this](const auto& x) { return !routing_.routes.find(group_id{x.first}); });
    waiting_max_ = std::max(waiting_max_min, 2 * waiting_.size());
  }
  return waiting_.emplace(group.value(), std::make_shared<std::atomic<uint32_t>>(0)).first->second;
}

bool inbound::is_crowded() const noexcept {
  return routing_.inbound->used() > routing_.inbound->max() / crowded_part;
}

void inbound::drop(size_t messages) noexcept {
  node_.metrics->inbound_dropped.fetch_add(messages, std::memory_order_relaxed);
}

void inbound::on_bulk(node_id from, transport::bulk_message message) {
  uint64_t bytes = 128;
  if (const auto* chunk = std::get_if<transport::snapshot_chunk>(&message.body))
    bytes += chunk->bytes.size();
  else if (const auto* offer = std::get_if<transport::snapshot_offer>(&message.body))
    bytes += offer->boundary.size();
  if (!routing_.inbound->take(bytes)) {
    // The next chunk doesn't fit to the one before, and the transfer is offered again from there.
    drop(1);
    return;
  }
  caf::anon_send(storage_.snapshots,
                 snapshot_bulk{from, std::move(message), credit_of(routing_.inbound, bytes)});
}

void inbound::on_bulk_ready(node_id peer) {
  caf::anon_send(storage_.snapshots, snapshot_peer_ready{peer});
}

void inbound::on_bulk_down(node_id peer, const error& reason) {
  caf::anon_send(storage_.snapshots, snapshot_peer_down{peer, reason});
}

} // namespace caucus
