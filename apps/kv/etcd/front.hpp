#pragma once

#include "apps/kv/cluster_view.hpp"
#include "apps/kv/etcd/refusal.hpp"
#include "apps/kv/store_caller.hpp"

#include <memory>

namespace kv {

/// What the API is like. Clients want three numbers, and at least 3.4.
inline constexpr std::string_view api_version = "3.5.0";

/// A larger request might not fit into what a command may have. etcd's limit is the same.
inline constexpr size_t request_bytes_max = 1'572'864;

/// The store keeps where a node serves HTTP under the node's id, and where it serves gRPC under
/// this one. So the store has one table and one command for both.
constexpr uint64_t grpc_address_id(uint64_t node) { return ~node; }

/// What `member list` calls a node.
inline std::string member_name(uint64_t node) { return "node-" + std::to_string(node); }

/// The size of a member's database in its status. Never 0, which answers leave out.
inline uint64_t database_bytes(const store_about& x) { return x.bytes + x.history_bytes + 1; }

/// What etcd's API over HTTP and over gRPC share: the way to the store and to its watches. Any
/// thread.
class etcd_front {
public:
  /// `watches` is a `watch_hub`.
  etcd_front(std::shared_ptr<const store_access> store, std::shared_ptr<const cluster_view> cluster,
             caf::actor watches)
    : store_{std::move(store)}, cluster_{std::move(cluster)}, watches_{std::move(watches)} {}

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

  const std::shared_ptr<const store_access> store_;
  const std::shared_ptr<const cluster_view> cluster_;
  const caf::actor watches_;
};

} // namespace kv
