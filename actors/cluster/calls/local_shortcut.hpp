#pragma once

#include "actors/cluster/common/interfaces.hpp"
#include "actors/cluster/records/catalog_copy.hpp"
#include "actors/interfaces/reply_address.hpp"
#include "actors/workers/mailboxless_actor.hpp"

#include <map>
#include <mutex>

namespace caucus::cluster {

/// Takes a route's commands and queries straight to this node's replica, on the sender's thread
/// (ADR 0063). The router opens it once that replica has answered. It closes at the first failure,
/// and when the group's record changes. Thread-safe.
class local_shortcut final : public mailboxless_actor {
public:
  /// What the router has checked.
  struct permit {
    caf::weak_actor_ptr replica;
    catalog_copy::group_ptr record;
    std::optional<uint64_t> epoch; ///< The route's. Without it, only queries pass.
    int64_t timeout_ns = 0;
  };
  /// Why the shortcut has closed, in ascending order of importance.
  enum class failure : uint8_t { none, refusal, timeout, recovery };

  local_shortcut(caf::actor_config& config, std::string group,
                 std::shared_ptr<const catalog_copy> copy, router_actor router)
    : mailboxless_actor{config},
      group_{std::move(group)},
      copy_{std::move(copy)},
      router_{std::move(router)} {}

  /// Precondition: `handle` is that of a shortcut.
  static local_shortcut& of(const caf::strong_actor_ptr& handle);
  const char* name() const override { return "local_shortcut"; }

  /// Takes the request, and later responds as `proxy`. False: the request needs the router.
  bool try_send(caf::mailbox_element_ptr& request, caf::actor_control_block* proxy);

  // For the router.

  /// Does nothing while there is a failure to take.
  void open(permit given);
  failure take_failure();
  /// Fails all requests if the oldest is overdue. False: the shortcut has been idle for a while,
  /// and will send `shortcut_used` before it needs this call again.
  bool expire(int64_t now_ns);
  /// Ends all requests with an unknown outcome.
  void stop(const std::string& reason);

private:
  struct pending_request {
    reply_address reply;
    size_t size = 0; ///< Of the batch.
    bool has_commands = false;
    int64_t deadline_ns = 0; ///< Set by the next `expire`, which saves reading a clock.
  };

  void handle(caf::mailbox_element_ptr response, spelling::run_queue* host) override;
  void fail_all(failure cause, const outcome& result);

  // Under the mutex.
  bool is_record_unchanged();
  void close(failure cause);

  const std::string group_;
  const std::shared_ptr<const catalog_copy> copy_;
  const router_actor router_;

  std::mutex mutex_;             ///< Guards what follows.
  permit permit_;                ///< Without a replica while the shortcut is closed.
  uint64_t checked_version_ = 0; ///< Of the catalog's copy.
  failure failure_ = failure::none;
  std::map<uint64_t, pending_request> pending_; ///< By the number in the message's id.
  uint64_t last_number_ = 0;
  uint32_t idle_checks_left_ = 0; ///< 0: the router doesn't call `expire`.
};

} // namespace caucus::cluster
