#pragma once

#include "base/ids.hpp"

#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace caucus {

/// Whether this is the node's first data directory. An empty directory may have replaced a lost
/// one. The node has then forgotten its votes, so its replicas begin as newcomers
/// (raft/newcomer.hpp). Only the peers can tell, because each remembers the directory that it has
/// met. Thread-safe.
class own_past {
public:
  /// `before` is the directory that this one has replaced. It is absent if this is the first, and
  /// equals `own` while that isn't known yet.
  own_past(directory_id own, std::optional<directory_id> before, std::set<node_id> others,
           bool is_blank)
    : own_{own}, before_{before}, silent_{std::move(others)}, is_blank_{is_blank} {}

  [[nodiscard]] directory_id own() const noexcept { return own_; }
  [[nodiscard]] bool is_first() const {
    const std::lock_guard guard{mutex_};
    return !before_;
  }
  /// The replaced directory; 0 if none is known.
  [[nodiscard]] directory_id replaces() const {
    const std::lock_guard guard{mutex_};
    return before_ && *before_ != own_ ? *before_ : directory_id{};
  }
  /// The directory has replaced another one, and the node votes in no group yet.
  [[nodiscard]] bool is_blank() const {
    const std::lock_guard guard{mutex_};
    return before_ && *before_ != own_ && is_blank_;
  }
  void note_vote() {
    const std::lock_guard guard{mutex_};
    is_blank_ = false;
  }

  /// `known` is the directory that a peer remembers of this node, or 0.
  /// @returns whether it is an earlier directory that has to be recorded.
  [[nodiscard]] bool is_news(directory_id known) const {
    const std::lock_guard guard{mutex_};
    return before_ == own_ && known != directory_id{} && known != own_;
  }
  void replace(directory_id before) {
    const std::lock_guard guard{mutex_};
    before_ = before;
  }

  /// A peer has connected, and knows no other directory of this node.
  /// @returns whether all peers have now confirmed that this directory is the first.
  [[nodiscard]] bool agree(node_id peer) {
    const std::lock_guard guard{mutex_};
    return silent_.erase(peer) > 0 && silent_.empty() && before_ == own_ && !is_listening_;
  }
  void become_first() {
    const std::lock_guard guard{mutex_};
    before_.reset();
  }

  /// An empty directory doesn't count as the first until former peers have had the time to dial
  /// this node.
  void begin_listening() {
    const std::lock_guard guard{mutex_};
    is_listening_ = before_ == own_;
  }
  [[nodiscard]] bool is_listening() const {
    const std::lock_guard guard{mutex_};
    return is_listening_ && before_ == own_;
  }
  /// @returns the same as `agree`. Then the node listens until `become_first`.
  [[nodiscard]] bool end_listening() {
    const std::lock_guard guard{mutex_};
    is_listening_ = silent_.empty() && before_ == own_;
    return is_listening_;
  }
  /// Whether newcomers may found their groups when the other voters are empty or silent.
  [[nodiscard]] bool may_found() const {
    const std::lock_guard guard{mutex_};
    return !before_ || (before_ == own_ && !is_listening_);
  }
  /// A replica here has begun its group's history, by an election or with a backup.
  void note_founding() {
    const std::lock_guard guard{mutex_};
    has_founded_ = true;
  }
  [[nodiscard]] bool has_founded() const {
    const std::lock_guard guard{mutex_};
    return has_founded_;
  }

  /// Counts up while the node works, and is announced to the catalog once it is durable.
  [[nodiscard]] uint64_t storage_version() const {
    const std::lock_guard guard{mutex_};
    return storage_version_;
  }
  void set_storage_version(uint64_t version) {
    const std::lock_guard guard{mutex_};
    storage_version_ = version;
  }
  /// The directory mustn't serve any more (disowning.hpp). False if that was known before.
  bool disown(const std::string& why) {
    const std::lock_guard guard{mutex_};
    return disowned_.empty() && !(disowned_ = why).empty();
  }
  /// Empty if the directory isn't disowned.
  [[nodiscard]] std::string why_disowned() const {
    const std::lock_guard guard{mutex_};
    return disowned_;
  }
  /// For a write that must not come after the record of the disowning.
  template <class F>
  void unless_disowned(const F& write) const {
    const std::lock_guard guard{mutex_};
    if (disowned_.empty())
      write();
  }

  // The peers that can be reached, whether or not they accept this node.
  void reach(node_id peer) {
    const std::lock_guard guard{mutex_};
    reached_.insert(peer);
  }
  /// A peer of another cluster keeps counting as reached. It may have data that this node lacks, so
  /// its silence must not allow a new beginning.
  void lose(node_id peer) {
    const std::lock_guard guard{mutex_};
    if (!foreign_.contains(peer))
      reached_.erase(peer);
  }
  void note_cluster(node_id peer, bool is_ours) {
    const std::lock_guard guard{mutex_};
    if (is_ours)
      foreign_.erase(peer);
    else
      foreign_.insert(peer);
  }
  [[nodiscard]] std::set<node_id> reached() const {
    const std::lock_guard guard{mutex_};
    return reached_;
  }

private:
  mutable std::mutex mutex_;
  const directory_id own_;
  std::optional<directory_id> before_;
  std::set<node_id> silent_; ///< Peers that could know an earlier directory, and haven't connected.
  std::set<node_id> reached_;
  std::set<node_id> foreign_; ///< Peers of another cluster with the same name.
  bool is_blank_;
  bool is_listening_ = false;
  bool has_founded_ = false;
  uint64_t storage_version_ = 0;
  std::string disowned_;
};

} // namespace caucus
