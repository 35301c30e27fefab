#pragma once

#include "apps/kv/cluster_view.hpp"
#include "apps/kv/etcd/bounded_request.hpp"
#include "apps/kv/store_caller.hpp"

#include <memory>

namespace kv {

/// The etcd version that the store reports. Clients expect three numbers, and Kubernetes relies on
/// progress requests only from 3.5.13 on.
inline constexpr std::string_view api_version = "3.5.13";

/// The size limit of a request, which is the same as etcd's. A larger request might exceed the
/// limit for a command.
inline constexpr size_t request_bytes_max = 1'572'864;

/// The key under which the store keeps a node's gRPC address. The HTTP address is kept under the
/// node's id itself, so one table and one command serve both.
constexpr uint64_t grpc_address_id(uint64_t node) { return ~node; }

/// A node's name in `member list`.
inline std::string member_name(uint64_t node) { return "node-" + std::to_string(node); }

/// The `dbSize` in a member's status. It includes the history, which doesn't count against the
/// quota, so it is capped to reach the quota only if the store is full. It is never 0, because
/// answers omit zeros.
inline uint64_t database_bytes(const store_about& about) {
  return std::max(about.bytes,
                  std::min(about.bytes + about.history_bytes + 1, about.limits.bytes_max - 1));
}

/// The entry in the errors of a member's status while the store is full.
inline std::string no_space_error(uint64_t member) {
  return "memberID:" + std::to_string(member) + " alarm:NOSPACE ";
}

enum class alarm_action : uint8_t { get, activate, deactivate };
enum class alarm_type : uint8_t { any, no_space, corrupt };

/// The base of the HTTP and gRPC APIs. It sends requests to the store, translates errors, and holds
/// the watch hub. Thread-safe.
class api_backend {
public:
  /// `watches` is a `watch_hub`.
  api_backend(std::shared_ptr<const store_access> store,
              std::shared_ptr<const cluster_view> cluster, caf::actor watches, answer_limits limits)
    : store_{std::move(store)},
      cluster_{std::move(cluster)},
      watches_{std::move(watches)},
      limits_{std::move(limits)} {}

protected:
  /// Sends a request, and later calls either `on_answer(origin, Answer&)` or `on_error(api_error)`
  /// once.
  template <class Answer, class OnAnswer, class OnError, class... Request>
  void ask(const store_caller& caller, const OnAnswer& on_answer, const OnError& on_error,
           Request... request) const {
    if (&caller == &store_->linearizable && cluster_->is_leaderless())
      return on_error(no_leader);
    caller.ask<Answer>(
      [on_answer, on_error, cluster = cluster_](Answer& result) {
        if constexpr (requires { result.error; })
          if (result.error != store_error::none)
            return on_error(to_api_error(result.error));
        on_answer(cluster->origin(), result);
      },
      [on_error](const caf::error& error) { on_error(to_api_error(error)); },
      std::move(request)...);
  }

  /// Like `ask`, for a request whose answer may be large. See `bounded_request`.
  template <class Answer, class OnAnswer, class... Request>
  void ask_within_budget(const store_caller& caller, client_callbacks client,
                         const OnAnswer& on_answer, Request... request) const {
    constexpr bool is_read =
      std::is_same_v<Answer, range_answer> || std::is_same_v<Answer, leases_answer>;
    if (!is_read && !cluster_->has_rules_2())
      return ask<Answer>(caller, on_answer, client.refuse, std::move(request)...);
    if (&caller == &store_->linearizable && cluster_->is_leaderless())
      return client.refuse(no_leader);
    // After one linearizable read, the local replica is fresh enough for further attempts.
    const auto attempt =
      [store = store_, is_local = &caller == &store_->local, on_answer, cluster = cluster_,
       ... request = std::move(request)](const std::shared_ptr<bounded_request>& pending,
                                         uint64_t bytes, bool is_first) {
        (is_local || (is_read && !is_first) ? store->local : store->linearizable)
          .template ask<Answer>(
            [pending, on_answer, cluster](Answer& result) {
              if (pending->accept(result.error))
                on_answer(cluster->origin(), result);
            },
            [pending](const caf::error& error) { pending->refuse(to_api_error(error)); },
            within_atom_v, bytes, request...);
      };
    std::make_shared<bounded_request>(std::move(client), limits_, store_, attempt)->start();
  }

  /// Asks for a lease's remaining TTL, and for its keys if `wants_keys` is set.
  void
  ask_time_to_live(int64_t id, bool wants_keys, client_callbacks client,
                   const std::function<void(const answer_origin&, lease_answer&)>& on_answer) const;

  using about_callback = std::function<void(const answer_origin&, store_about&)>;
  using error_callback = std::function<void(const api_error&)>;

  /// Calls `on_answer` once this node has freed all compacted revisions.
  void await_freed(const about_callback& on_answer, const error_callback& on_error) const;
  /// Compacts the history and passes the store's revision to `on_answer`. With `is_physical`, waits
  /// until this node has freed the memory.
  void ask_compaction(int64_t revision, bool is_physical,
                      const std::function<void(const answer_origin&, int64_t)>& on_answer,
                      const error_callback& on_error) const;
  /// Tells `on_answer` whether to list the NOSPACE alarm, which is active exactly while the store
  /// is full.
  void
  ask_alarms(alarm_action action, alarm_type type,
             const std::function<void(const answer_origin&, int64_t revision, bool)>& on_answer,
             const error_callback& on_error) const;

  const std::shared_ptr<const store_access> store_;
  const std::shared_ptr<const cluster_view> cluster_;
  const caf::actor watches_;
  const answer_limits limits_;
};

} // namespace kv
