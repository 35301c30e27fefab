#pragma once

#include "apps/kv/peer_port/log_tail.hpp"
#include "apps/kv/peer_port/root_users.hpp"
#include "apps/kv/store_actor.hpp"

#include <caucus/messages.hpp>

#include <mutex>

namespace kv {

/// What this node knows about authentication and about root, from its own replica, from its log,
/// and from the file of `root_users`. The functions that read the replica block briefly.
/// Thread-safe.
class root_cache {
public:
  /// What the entries that the replica hasn't applied do to the users.
  enum class tail_effect : uint8_t {
    replaying, ///< Not known yet, because the replica is still applying committed entries.
    unknown,   ///< The replica or the log can't be read.
    none,
    newer_users,
  };

  explicit root_cache(std::string directory);

  /// Null handles make it let go of the replica.
  void attach(const store_actor& store, const caucus::group_actor& group);

  /// Takes over the local replica's users if they are newer. A replay passes through older ones.
  void read_local();
  /// Takes over the users as the end of this node's log has them, committed or not. That reads the
  /// whole log if it has new entries that the replica hasn't applied.
  tail_effect read_log();
  /// Takes over the users from a linearizable read. Returns false if that has failed.
  bool read_current();
  /// Whether authentication is on, and the local replica lacks the newest known users. After a
  /// crash, a replica needs a leader to learn that its last entries were committed.
  [[nodiscard]] bool is_replica_behind() const;
  /// Writes the file if it is outdated. One thread at a time.
  void save();

  [[nodiscard]] bool is_enabled() const;
  /// Whether this node has the store's data, so that `is_enabled` says something.
  [[nodiscard]] bool has_data() const;
  /// Whether the node has data from an earlier run, and hasn't opened the store yet.
  [[nodiscard]] bool is_opening() const;
  [[nodiscard]] bool is_root(const std::string& user) const;
  [[nodiscard]] bool is_root_token(const std::string& digest) const;
  /// Takes as long as a login, unless it repeats the last successful check.
  bool is_root_password(const std::string& user, std::string_view password);

private:
  [[nodiscard]] std::optional<log_tail> find_tail() const;
  /// Returns nothing if the replica doesn't answer, or has gone on meanwhile.
  [[nodiscard]] std::optional<access_control> copy_access_before(const log_tail& tail) const;

  const std::string directory_;
  const bool had_log_;
  root_users saved_;
  bool has_failed_to_save_ = false;

  std::mutex log_mutex_; ///< Guards the next two members, and is taken before `mutex_`.
  log_tail last_tail_;
  std::optional<std::vector<caucus::shared_bytes>> tail_commands_; ///< Those of `last_tail_`.

  mutable std::mutex mutex_; ///< Guards the members below.
  root_users known_;
  store_actor store_;
  store_actor local_store_;
  caucus::group_actor group_;
  std::optional<bool> has_data_; ///< Set once the replica has answered.
  std::string last_login_digest_;
};

} // namespace kv
