#pragma once

#include "base/ids.hpp"

#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace caucus {

/// Whether this node's directory is the first that the cluster has of it. One that began empty may
/// have taken the place of one that is lost; then nobody knows here what the node has promised,
/// and its groups begin as newcomers (raft/newcomer.hpp). The peers know: each remembers the
/// directory that it has met. Thread-safe.
class own_past {
public:
  /// `before`: none: this directory is the first. Its own id: nobody can tell yet. Else the one
  /// that it took the place of.
  own_past(directory_id own, std::optional<directory_id> before, std::set<node_id> others,
           bool is_blank)
    : own_{own}, before_{before}, silent_{std::move(others)}, is_blank_{is_blank} {}

  [[nodiscard]] directory_id own() const noexcept { return own_; }
  [[nodiscard]] bool is_first() const {
    const std::lock_guard guard{mutex_};
    return !before_;
  }
  /// 0: of none, as far as is known.
  [[nodiscard]] directory_id replaces() const {
    const std::lock_guard guard{mutex_};
    return before_ && *before_ != own_ ? *before_ : directory_id{};
  }
  /// It took the place of another one, and votes in no group yet.
  [[nodiscard]] bool is_blank() const {
    const std::lock_guard guard{mutex_};
    return before_ && *before_ != own_ && is_blank_;
  }
  void note_vote() {
    const std::lock_guard guard{mutex_};
    is_blank_ = false;
  }

  /// A peer knows this node with that directory; 0: it never met the node.
  /// @returns whether it is another one than ours, which is news and to be made durable.
  [[nodiscard]] bool is_news(directory_id known) const {
    const std::lock_guard guard{mutex_};
    return before_ == own_ && known != directory_id{} && known != own_;
  }
  void replace(directory_id before) {
    const std::lock_guard guard{mutex_};
    before_ = before;
  }

  /// Both sides agreed to talk, and the peer knows no other directory of this node.
  /// @returns whether that was the last of them, and all are sure: this directory is the first.
  [[nodiscard]] bool agree(node_id peer) {
    const std::lock_guard guard{mutex_};
    return silent_.erase(peer) > 0 && silent_.empty() && before_ == own_ && !is_listening_;
  }
  void become_first() {
    const std::lock_guard guard{mutex_};
    before_.reset();
  }

  /// A directory that began empty isn't taken for the first before former peers have had the time
  /// to dial this node.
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
  /// Empty: it isn't.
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

  // Who can be reached, whether or not it talks to us.
  void reach(node_id peer) {
    const std::lock_guard guard{mutex_};
    reached_.insert(peer);
  }
  /// One that belongs to another cluster counts as reached from then on: it may have what this node
  /// lacks, so its silence gives nobody leave to begin anew.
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
  std::set<node_id> silent_; ///< Those who could know another directory and haven't been asked.
  std::set<node_id> reached_;
  std::set<node_id> foreign_; ///< Under our name, of a cluster that others founded.
  bool is_blank_;
  bool is_listening_ = false;
  bool has_founded_ = false;
  uint64_t storage_version_ = 0;
  std::string disowned_;
};

} // namespace caucus
