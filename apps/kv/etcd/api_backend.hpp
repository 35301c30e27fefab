#pragma once

#include "apps/kv/access/token_renewals.hpp"
#include "apps/kv/api_settings.hpp"
#include "apps/kv/background_worker.hpp"
#include "apps/kv/cluster_view.hpp"
#include "apps/kv/etcd/bounded_request.hpp"
#include "apps/kv/store_caller.hpp"
#include "apps/kv/watch/watch_request.hpp"
#include "apps/kv/watch/watch_sink.hpp"

#include <memory>

namespace kv {

/// The etcd version that the store reports. Clients expect three numbers, and kubeadm refuses old
/// versions.
inline constexpr std::string_view api_version = "3.6.5";
inline constexpr std::string_view api_minor_version = "3.6.0";

/// The key under which the store keeps a node's gRPC address. The HTTP address is kept under the
/// node's id itself, so one table and one command serve both.
constexpr uint64_t grpc_address_id(uint64_t node) { return ~node; }

/// The `dbSize` in a member's status. It includes the history, which doesn't count against the
/// quota, so it is capped to reach the quota only if the store is full. It is never 0, because
/// answers omit zeros.
inline uint64_t database_bytes(const store_about& about) {
  return std::max(about.bytes,
                  std::min(about.bytes + about.history_bytes + 1, about.limits.bytes_max - 1));
}

/// Converts an error of the store's handle. A node that stops doesn't claim that there is no
/// leader.
inline api_error to_api_error(const caf::error& error, const cluster_view& cluster) {
  const auto converted = to_api_error(error);
  return converted.text == no_leader.text && cluster.is_stopping() ? stopping : converted;
}

class member_service;

/// What the requests of all clients of a node share, other than the store.
struct api_services {
  explicit api_services(const api_settings& chosen)
    : settings{chosen}, renewals{chosen.token_idle_time} {}

  const api_settings settings;
  token_renewals renewals;
  background_worker passwords{"kv.passwords", 256, background_worker::order::newest_first};
  background_worker maintenance{"kv.maintenance", 16}; ///< Reads copies of the whole state.
  std::shared_ptr<member_service> members;             ///< Set before the node serves clients.
  std::function<bool()> has_outdated_users = [] { return false; }; ///< See `peer_guard`.
};

/// `token` is the value of the client's header or metadata, and may begin with `Bearer `.
credentials make_credentials(std::string_view token, std::string_view certified_user);

/// The base of the HTTP and gRPC APIs. It sends requests to the store in the name of one caller,
/// translates errors, and holds the watch hub. Copies are cheap. Thread-safe.
class api_backend {
public:
  using error_callback = std::function<void(const api_error&)>;

  /// A backend for an anonymous caller. `watches` is a `watch_hub`.
  api_backend(std::shared_ptr<const store_access> store,
              std::shared_ptr<const cluster_view> cluster, caf::actor watches, answer_limits limits,
              std::shared_ptr<api_services> services)
    : store_{std::move(store)},
      cluster_{std::move(cluster)},
      watches_{std::move(watches)},
      limits_{std::move(limits)},
      services_{std::move(services)} {}

  /// The same backend for another caller.
  [[nodiscard]] api_backend acting_for(credentials caller) const;

  /// Calls `proceed` if authentication is off or the caller has the role `root`.
  void require_root(const std::function<void()>& proceed, const error_callback& on_error) const;
  /// Keeps the caller's token from expiring.
  void report_token_use() const;

  /// Passes the next request of a watch stream to the hub, with the name of the caller.
  void send_to_hub(const watch_sink_ptr& sink, std::optional<watch_request> request) const;

protected:
  /// Sends a request, and later calls either `on_answer(origin, Answer&)` or `on_error(api_error)`
  /// once. The caller's credentials are added to the requests that take them.
  template <class Answer, class OnAnswer, class OnError, class... Request>
  void ask(const store_caller& route, const OnAnswer& on_answer, const OnError& on_error,
           Request... request) const {
    if (&route == &store_->linearizable && cluster_->is_leaderless())
      return on_error(no_leader);
    report_token_use();
    ask_as<Answer>(
      store_, route, caller_,
      [on_answer, on_error, cluster = cluster_](Answer& result) {
        if constexpr (requires { result.error; })
          if (result.error != store_error::none)
            return on_error(to_api_error(result.error));
        on_answer(cluster->origin(), result);
      },
      [on_error, cluster = cluster_](const caf::error& error) {
        on_error(to_api_error(error, *cluster));
      },
      std::move(request)...);
  }

  /// Like `ask`, for a request whose answer may be large. See `bounded_request`.
  template <class Answer, class OnAnswer, class... Request>
  void ask_within_budget(const store_caller& route, client_callbacks client,
                         const OnAnswer& on_answer, Request... request) const {
    constexpr bool is_read =
      std::is_same_v<Answer, range_answer> || std::is_same_v<Answer, leases_answer>;
    if (&route == &store_->linearizable && cluster_->is_leaderless())
      return client.refuse(no_leader);
    report_token_use();
    // After one linearizable read, the local replica is fresh enough for further attempts.
    const auto attempt = [store = store_, is_local = &route == &store_->local, on_answer,
                          cluster = cluster_, caller = caller_, ... request = std::move(request)](
                           const std::shared_ptr<bounded_request>& pending, uint64_t bytes,
                           bool is_first) {
      ask_as<Answer>(
        store, is_local || (is_read && !is_first) ? store->local : store->linearizable, caller,
        [pending, on_answer, cluster](Answer& result) {
          if (pending->accept(result.error))
            on_answer(cluster->origin(), result);
        },
        [pending, cluster](const caf::error& error) {
          pending->refuse(to_api_error(error, *cluster));
        },
        within_atom_v, bytes, request...);
    };
    std::make_shared<bounded_request>(std::move(client), limits_, store_, attempt)->start();
  }

  using access_callback = std::function<void(const answer_origin&, access_answer&)>;
  /// Asks about users or roles in the caller's name.
  void ask_access(const store_caller& route, access_query query, const access_callback& on_answer,
                  const error_callback& on_error) const;
  /// Checks that the caller is root, and calls `use` on the maintenance thread with a copy of this
  /// node's state. If the node knows a leader, the copy has everything that was acknowledged
  /// before.
  void with_state_copy(const std::function<void(const answer_origin&, state_copy)>& use,
                       const error_callback& on_error) const;

  [[nodiscard]] const api_settings& settings() const noexcept { return services_->settings; }
  [[nodiscard]] const credentials& caller() const noexcept { return caller_; }

  const std::shared_ptr<const store_access> store_;
  const std::shared_ptr<const cluster_view> cluster_;
  const caf::actor watches_;
  const answer_limits limits_;
  const std::shared_ptr<api_services> services_;

private:
  credentials caller_;
};

} // namespace kv
