#pragma once

#include "apps/kv/cluster_view.hpp"
#include "apps/kv/etcd/bounded_request.hpp"
#include "apps/kv/store_caller.hpp"

#include <memory>

namespace kv {

/// What the API is like. Clients want three numbers. Kubernetes trusts progress requests from
/// 3.5.13 on.
inline constexpr std::string_view api_version = "3.5.13";

/// A larger request might not fit into what a command may have. etcd's limit is the same.
inline constexpr size_t request_bytes_max = 1'572'864;

/// The store keeps where a node serves HTTP under the node's id, and where it serves gRPC under
/// this one. So the store has one table and one command for both.
constexpr uint64_t grpc_address_id(uint64_t node) { return ~node; }

/// What `member list` calls a node.
inline std::string member_name(uint64_t node) { return "node-" + std::to_string(node); }

/// The size of a member's database in its status. It has the history too, which the quota doesn't
/// count, so it reaches the quota only if the store is full. Never 0, which answers leave out.
inline uint64_t database_bytes(const store_about& x) {
  return std::max(x.bytes, std::min(x.bytes + x.history_bytes + 1, x.limits.bytes_max - 1));
}

/// What a member's status lists while the store is full.
inline std::string no_space_error(uint64_t member) {
  return "memberID:" + std::to_string(member) + " alarm:NOSPACE ";
}

enum class alarm_action : uint8_t { get, activate, deactivate };
enum class alarm_type : uint8_t { any, no_space, corrupt };

/// What etcd's API over HTTP and over gRPC share: the way to the store and to its watches. Any
/// thread.
class etcd_front {
public:
  /// `watches` is a `watch_hub`.
  etcd_front(std::shared_ptr<const store_access> store, std::shared_ptr<const cluster_view> cluster,
             caf::actor watches, answer_limits limits)
    : store_{std::move(store)},
      cluster_{std::move(cluster)},
      watches_{std::move(watches)},
      limits_{std::move(limits)} {}

protected:
  /// Calls `answer(origin, Answer&)` or `refuse(refusal)`, once.
  template <class Answer, class OnAnswer, class OnRefusal, class... Request>
  void ask(const store_caller& to, const OnAnswer& answer, const OnRefusal& refuse,
           Request... request) const {
    if (&to == &store_->shared && cluster_->is_leaderless())
      return refuse(no_leader);
    to.ask<Answer>(
      [answer, refuse, cluster = cluster_](Answer& got) {
        if constexpr (requires { got.refused; })
          if (got.refused != fault::none)
            return refuse(refusal_of(got.refused));
        answer(cluster->origin(), got);
      },
      [refuse](const caf::error& why) { refuse(refusal_of(why)); }, std::move(request)...);
  }

  /// The same for a request whose answer may be large.
  template <class Answer, class OnAnswer, class... Request>
  void ask_within_budget(const store_caller& to, requester client, const OnAnswer& answer,
                         Request... request) const {
    constexpr bool is_read =
      std::is_same_v<Answer, range_answer> || std::is_same_v<Answer, leases_answer>;
    if (!is_read && !cluster_->has_rules_2())
      return ask<Answer>(to, answer, client.refuse, std::move(request)...);
    if (&to == &store_->shared && cluster_->is_leaderless())
      return client.refuse(no_leader);
    // After a linearizable read, the own replica is fresh enough for the next attempts.
    const auto attempt = [store = store_, is_own = &to == &store_->own, answer, cluster = cluster_,
                          ... request =
                            std::move(request)](const std::shared_ptr<bounded_request>& pending,
                                                uint64_t bytes, bool is_first) {
      (is_own || (is_read && !is_first) ? store->own : store->shared)
        .template ask<Answer>(
          [pending, answer, cluster](Answer& got) {
            if (pending->take(got.refused))
              answer(cluster->origin(), got);
          },
          [pending](const caf::error& why) { pending->refuse(refusal_of(why)); }, within_atom_v,
          bytes, request...);
    };
    std::make_shared<bounded_request>(std::move(client), limits_, store_, attempt)->start();
  }

  /// How much of a lease is left.
  void
  ask_time_to_live(int64_t id, bool wants_keys, requester client,
                   const std::function<void(const answer_origin&, lease_answer&)>& answer) const;

  using on_about = std::function<void(const answer_origin&, store_about&)>;
  using on_refusal = std::function<void(const refusal&)>;

  /// Answers once this node has freed all that is compacted.
  void await_freed(const on_about& answer, const on_refusal& refuse) const;
  /// `answer` gets the store's revision. `is_physical`: not before the memory is free.
  void ask_compaction(int64_t revision, bool is_physical,
                      const std::function<void(const answer_origin&, int64_t)>& answer,
                      const on_refusal& refuse) const;
  /// `answer` gets whether NOSPACE is to be listed. That alarm is on just while the store is full.
  void ask_alarms(alarm_action action, alarm_type type,
                  const std::function<void(const answer_origin&, int64_t revision, bool)>& answer,
                  const on_refusal& refuse) const;

  const std::shared_ptr<const store_access> store_;
  const std::shared_ptr<const cluster_view> cluster_;
  const caf::actor watches_;
  const answer_limits limits_;
};

} // namespace kv
