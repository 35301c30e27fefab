#pragma once

#include "caucus/detail/handler_table.hpp"

#include <caf/actor_system.hpp>

#include <deque>
#include <mutex>
#include <shared_mutex>

namespace caucus {

/// Where a program finds the shards of one kind. Thread-safe.
class shard_source {
public:
  virtual ~shard_source() = default;

  /// Grows whenever `incarnations` may have changed.
  [[nodiscard]] virtual uint64_t version() const = 0;
  /// One number for each shard, which changes when a handle of it can't be used any more. Empty if
  /// the kind isn't known.
  [[nodiscard]] virtual std::vector<uint64_t> incarnations() const = 0;
  /// Calls `done` on any thread, once `incarnations` has an answer or after a timeout.
  virtual void await(std::function<void(result<void>)> done) = 0;
  /// A `typed_handle` of the shard.
  virtual caf::strong_actor_ptr open(uint32_t number, uint32_t count, uint64_t incarnation) = 0;
};

/// What all handles of a kind's actors in one program share: a client for each shard that is used.
/// Thread-safe.
class kind_client : public std::enable_shared_from_this<kind_client> {
public:
  /// Takes the refusal if the kind wasn't found in time.
  using waiter = std::function<void(const result<void>&)>;

  kind_client(caf::actor_system& system, std::span<const handler_row> messages,
              std::unique_ptr<shard_source> source)
    : system_{system}, table_{.rows = messages, .state = {}}, source_{std::move(source)} {}
  /// One that answers every request with this reason.
  static std::shared_ptr<kind_client> refusing(caf::actor_system& system,
                                               std::span<const handler_row> messages, error why);

  /// Whether a request can go to its shard now. If so, all earlier ones have gone.
  [[nodiscard]] bool is_ready() const noexcept { return is_ready_; }
  /// Calls `next` when the shards are known, behind those who have asked before.
  void when_ready(waiter next);

  // Only once the shards are known.
  /// The `typed_handle` of the shard that has the names with this hash.
  caf::strong_actor_ptr shard_for(uint32_t name_hash);
  /// One hash from each shard.
  std::vector<uint32_t> hashes_of_shards() const;

  [[nodiscard]] caf::actor_system& system() const noexcept { return system_; }
  [[nodiscard]] const handler_table& table() const noexcept { return table_; }

private:
  struct shard {
    uint64_t incarnation = 0;
    caf::strong_actor_ptr handle{}; ///< Null until it is used.
  };

  void on_found(result<void> found);
  /// Follows shards that were recovered, restored or deleted. Holding `shards_mutex_`.
  void refresh();

  caf::actor_system& system_;
  const handler_table table_;
  const std::unique_ptr<shard_source> source_;
  std::atomic<bool> is_ready_{false};

  std::mutex waiting_mutex_;
  std::deque<waiter> waiting_;
  bool is_searching_ = false;

  mutable std::shared_mutex shards_mutex_;
  std::vector<shard> shards_;
  uint64_t version_ = 0;
};

} // namespace caucus
