#pragma once

#include "base/ids.hpp"
#include "base/result.hpp"
#include "persistence/records/peer_identity.hpp"
#include "transport/transport.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <optional>
#include <ranges>
#include <set>
#include <vector>

namespace caucus {

/// The end of the advice for a node that belongs to the wrong cluster.
inline constexpr const char* how_to_rejoin =
  "start it on an empty directory, with --join-at or --join. Keep its old directory, which may "
  "have the only copy of some commands";

/// Which data directory each peer is known to have, and which cluster this node belongs to. A
/// member whose directory was wiped has forgotten its votes and what it acknowledged: it gets in
/// once it knows that, and so votes nowhere before it has been taken in (O-08, S-68). A node of a
/// cluster that others founded has logs of its own under our groups' ids: it is refused for good.
/// Thread-safe.
class peer_registry {
public:
  using identity = transport::node_identity;

  peer_registry(node_id self, std::set<node_id> members,
                const std::vector<persistence::peer_identity>& known,
                membership::founding founding = {})
    : self_{self},
      members_{std::move(members)},
      founding_{std::move(founding)},
      is_founding_durable_{bool{founding_.id}} {
    for (auto& peer : known)
      directories_.emplace(peer.node, peer.directory);
  }

  /// How long a node must be gone before one that ran beside it takes its place: longer than most
  /// restarts.
  static constexpr int64_t second_wait_ns = 15'000'000'000;

  /// Whether this peer may connect; the error is for people, here and in the peer's own log, so it
  /// names both nodes.
  [[nodiscard]] result<void> judge(const identity& x, int64_t now_ns = 0) {
    std::lock_guard guard{mutex_};
    auto self = std::to_string(self_.value());
    auto peer = std::to_string(x.node.value());
    if (is_of_another_cluster(x)) // First: it explains more than what else may be wrong.
      return error{
        errc::identity_mismatch,
        "node " + peer + " belongs to a cluster founded by " + x.founding.members + ", but node "
          + self + " belongs to one of the same name founded by " + founding_.members
          + ": stop the node that should have joined the other's cluster, and " + how_to_rejoin};
    if (banned_.contains(x.node))
      return error{errc::identity_mismatch,
                   "node " + peer + " was removed from the cluster for good, says node " + self
                     + ": stop it, or wipe its directory and start it with --join-at"};
    if (!members_.contains(x.node) && !is_perhaps_new(x))
      return error{errc::identity_mismatch, "node " + peer + " isn't a member according to node "
                                              + self + ": it wasn't added yet, or was removed"};
    if (auto claimed = claimed_.find(x.node);
        claimed != claimed_.end() && claimed->second != x.directory)
      return error{errc::identity_mismatch, "node " + self
                                              + " is recording another data directory of node "
                                              + peer + ": are there two nodes " + peer + "?"};
    return is_of_another_directory(x) ? judge_replacement(x, now_ns) : result<void>{};
  }

  [[nodiscard]] bool is_of_our_cluster(const identity& x) const {
    std::lock_guard guard{mutex_};
    return !is_of_another_cluster(x);
  }

  /// What a peer is told of its own directory: which one is known here. Nothing while that one runs
  /// or may come back, so that a second node with its id doesn't think that it has replaced it.
  [[nodiscard]] directory_id directory_told(node_id peer, int64_t now_ns) const {
    std::lock_guard guard{mutex_};
    const auto known = directories_.find(peer);
    return known == directories_.end() || connected_.contains(peer) || is_second(peer, now_ns)
             ? directory_id{}
             : known->second;
  }

  /// The peer's directory as it is durably known; 0: it was never met.
  [[nodiscard]] directory_id directory_of(node_id peer) const {
    std::lock_guard guard{mutex_};
    const auto known = directories_.find(peer);
    return known == directories_.end() ? directory_id{} : known->second;
  }

  /// The directory that the peer is connected from, even if it isn't durably known yet.
  [[nodiscard]] std::optional<directory_id> connected_directory(node_id peer) const {
    std::lock_guard guard{mutex_};
    const auto found = connected_.find(peer);
    return found == connected_.end() ? std::nullopt : std::optional{found->second};
  }

  /// The group's log says that the peer has another directory now.
  /// @returns whether the peer is connected from the old one.
  bool replace(node_id peer, directory_id directory) {
    std::lock_guard guard{mutex_};
    directories_.insert_or_assign(peer, directory);
    const auto connected = connected_.find(peer);
    return connected != connected_.end() && connected->second != directory;
  }

  /// Whose connections work: two nodes can't have one id.
  void note_up(const identity& x) {
    std::lock_guard guard{mutex_};
    connected_.insert_or_assign(x.node, x.directory);
    if (x.said.is_blank)
      blank_.insert(x.node);
    else
      blank_.erase(x.node);
  }
  /// Connected, and voting in no group yet because its directory was lost.
  [[nodiscard]] bool is_blank(node_id peer) const {
    std::lock_guard guard{mutex_};
    return connected_.contains(peer) && blank_.contains(peer);
  }
  [[nodiscard]] bool is_connected(node_id peer) const {
    std::lock_guard guard{mutex_};
    return connected_.contains(peer);
  }
  [[nodiscard]] std::set<node_id> connected() const {
    std::lock_guard guard{mutex_};
    return connected_ | std::views::keys | std::ranges::to<std::set>();
  }
  [[nodiscard]] bool has_met_anybody() const {
    std::lock_guard guard{mutex_};
    return !directories_.empty() || !claimed_.empty();
  }
  /// Whether a member that this node has met isn't connected.
  [[nodiscard]] bool misses_known_member() const {
    std::lock_guard guard{mutex_};
    return std::ranges::any_of(members_, [this](node_id id) {
      return directories_.contains(id) && !connected_.contains(id);
    });
  }
  void note_down(node_id peer, int64_t now_ns = 0) {
    std::lock_guard guard{mutex_};
    if (const auto beside = seconds_.find(peer);
        connected_.erase(peer) > 0 && beside != seconds_.end())
      beside->second = now_ns + second_wait_ns;
  }

  [[nodiscard]] bool is_member(node_id node) const {
    std::lock_guard guard{mutex_};
    return members_.contains(node);
  }

  void add_member(node_id node) {
    std::lock_guard guard{mutex_};
    members_.insert(node);
    removed_.erase(node);
  }

  /// Its directory stays known: under its id no other one comes back.
  void remove_member(node_id node) {
    std::lock_guard guard{mutex_};
    members_.erase(node);
    removed_.insert(node);
  }

  /// The cluster has removed it for good.
  void ban(node_id node) {
    std::lock_guard guard{mutex_};
    banned_.insert(node);
  }
  void lift_ban(node_id node) {
    std::lock_guard guard{mutex_};
    banned_.erase(node);
  }
  [[nodiscard]] bool is_banned(node_id node) const {
    std::lock_guard guard{mutex_};
    return banned_.contains(node);
  }
  /// Of all nodes that this one has ever met, and its own.
  [[nodiscard]] node_id highest_id() const {
    std::lock_guard guard{mutex_};
    return directories_.empty() ? self_ : std::max(self_, directories_.rbegin()->first);
  }
  /// Whoever was removed may have come back while we were away, and be needed for a majority.
  void let_in(node_id node) {
    std::lock_guard guard{mutex_};
    removed_.erase(node);
  }

  /// None before this node has met a member of the cluster that it is to join.
  [[nodiscard]] membership::founding founding() const {
    std::lock_guard guard{mutex_};
    return founding_;
  }

  /// This node founds a cluster by itself, unless it has joined one meanwhile.
  bool found(const membership::founding& x) {
    std::lock_guard guard{mutex_};
    if (founding_.id)
      return false;
    founding_ = x;
    is_founding_durable_ = true; // The caller writes it before anything about a peer.
    return true;
  }

  /// Whether all that must be durable before a message of it counts is.
  [[nodiscard]] bool knows(const identity& x) const {
    std::lock_guard guard{mutex_};
    auto known = directories_.find(x.node);
    return known != directories_.end() && known->second == x.directory
           && (!x.founding.id || (is_founding_durable_ && x.founding.id == founding_.id));
  }

  /// What has to be written before `pin`; until it is durable, no other directory of this node gets
  /// in, and no node of another cluster. Nothing if such a one came first since this one's hello.
  [[nodiscard]] std::optional<membership::founding> claim(const identity& x) {
    std::lock_guard guard{mutex_};
    if (is_of_another_cluster(x) || (is_of_another_directory(x) && !is_replacement(x))
        || claimed_.try_emplace(x.node, x.directory).first->second != x.directory)
      return std::nullopt;
    if (!x.founding.id || is_founding_durable_)
      return membership::founding{};
    founding_ = x.founding;
    return founding_;
  }

  /// Call once what `claim` told is durable. @returns whether the cluster is known only since now.
  bool pin(const identity& x) {
    std::lock_guard guard{mutex_};
    claimed_.erase(x.node);
    directories_.insert_or_assign(x.node, x.directory);
    return x.founding.id && !std::exchange(is_founding_durable_, true);
  }

private:
  /// Who was away while members came and went, or joins with an old list, hears of the new ones
  /// from nobody but them: they may be all that is left. A node that isn't added yet has no
  /// founding.
  [[nodiscard]] bool is_perhaps_new(const identity& x) const {
    return x.founding.id && !removed_.contains(x.node);
  }
  [[nodiscard]] bool is_of_another_cluster(const identity& x) const {
    return x.founding.id && founding_.id && x.founding.id != founding_.id;
  }
  [[nodiscard]] bool is_of_another_directory(const identity& x) const {
    auto known = directories_.find(x.node);
    return known != directories_.end() && known->second != x.directory;
  }
  /// Its lost directory is the one that is known here, or it votes in no group, so that nothing it
  /// has forgotten can do harm.
  [[nodiscard]] bool is_replacement(const identity& x) const {
    return x.said.is_blank || x.said.replaces == directories_.at(x.node);
  }
  result<void> judge_replacement(const identity& x, int64_t now_ns) {
    const auto self = std::to_string(self_.value());
    const auto peer = std::to_string(x.node.value());
    if (connected_.contains(x.node))
      seconds_.insert_or_assign(x.node, INT64_MAX);
    else if (is_second(x.node, now_ns))
      return error{errc::identity_mismatch,
                   "node " + peer + " ran beside another node " + peer + ", which node " + self
                     + " has lost only lately: stop one of the two. If the other one doesn't come "
                       "back, this one takes its place soon"};
    if (is_replacement(x) && !connected_.contains(x.node))
      return {};
    return error{errc::identity_mismatch, "node " + self + " knows node " + peer
                                            + " with another data directory" + how_it_gets_in(x)};
  }
  /// Two nodes had this id at a time, and the one that is known may come back.
  [[nodiscard]] bool is_second(node_id peer, int64_t now_ns) const {
    const auto beside = seconds_.find(peer);
    return beside != seconds_.end() && now_ns < beside->second;
  }
  [[nodiscard]] std::string how_it_gets_in(const identity& x) const {
    const auto peer = std::to_string(x.node.value());
    if (connected_.contains(x.node))
      return ", which is connected: are there two nodes " + peer + "?";
    if (said_nothing_yet(x))
      return ": node " + peer + " says hello again as its replacement";
    return ", which took the place of this one. Stop node " + peer
           + " and keep its directory, which may have the only copy of some commands: see "
             "docs/how-to/replace-a-disk.md";
  }
  /// It began empty and hears of its past by this refusal.
  [[nodiscard]] static bool said_nothing_yet(const identity& x) {
    return x.said.replaces == directory_id{} && x.said.knows == directory_id{};
  }

  mutable std::mutex mutex_;
  node_id self_;
  std::set<node_id> members_;
  std::set<node_id> banned_;
  std::map<node_id, directory_id> connected_;
  /// Of whom another directory came while one was connected, and until when it must wait.
  std::map<node_id, int64_t> seconds_;
  std::set<node_id> blank_;       ///< As they said when they connected last.
  std::set<node_id> removed_;     ///< Lately: some group had them, and none has any more.
  membership::founding founding_; ///< Perhaps on its way to the disk.
  bool is_founding_durable_ = false;
  std::map<node_id, directory_id> directories_; ///< Durably known.
  std::map<node_id, directory_id> claimed_;     ///< On their way to the disk.
};

} // namespace caucus
