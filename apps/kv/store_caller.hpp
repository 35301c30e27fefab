#pragma once

#include "apps/kv/store_actor.hpp"

#include <caf/event_based_actor.hpp>
#include <caucus/local_messages.hpp>
#include <caucus/reading.hpp>

#include <chrono>
#include <functional>

namespace kv {

/// A function to run on the actor of a `store_caller`.
struct store_call {
  std::function<void(caf::event_based_actor*)> run;
};

} // namespace kv

CAUCUS_BEGIN_LOCAL_MESSAGES(kv_local, 100)
CAUCUS_LOCAL_MESSAGE(kv_local, kv::store_call)
CAUCUS_END_LOCAL_MESSAGES(kv_local)

namespace kv {

/// Sends requests to the store on behalf of threads that aren't actors, such as the HTTP and gRPC
/// threads. The store's handle batches concurrent requests.
class store_caller {
public:
  store_caller(caf::actor_system& system, store_actor store);
  ~store_caller();
  store_caller(const store_caller&) = delete;
  store_caller& operator=(const store_caller&) = delete;

  /// Calls `on_answer` or `on_error` on this object's actor, so neither may block. Thread-safe.
  template <class Answer, class... Request>
  void ask(const std::function<void(Answer&)>& on_answer,
           const std::function<void(const caf::error&)>& on_error, Request... request) const {
    call({[=, store = store_](caf::event_based_actor* self) {
      self->request(store, caf::infinite, request...)
        .then([on_answer](Answer& answer) { on_answer(answer); },
              [on_error](const caf::error& error) { on_error(error); });
    }});
  }

  /// Sends a command whose outcome doesn't matter. Thread-safe.
  template <class... Request>
  void tell(Request... request) const {
    call({[=, store = store_](caf::event_based_actor* self) {
      self->request(store, caf::infinite, request...).then([] {}, [](const caf::error&) {});
    }});
  }

  /// Runs `callback` on the actor after the delay. Thread-safe.
  void after(std::chrono::milliseconds delay, std::function<void()> callback) const;

private:
  void call(store_call task) const;

  store_actor store_;
  caf::actor actor_;
};

/// A caller for each of the two read consistencies.
struct store_access {
  store_access(caf::actor_system& system, const store_actor& store)
    : linearizable{system, store},
      local{system, caucus::reading(store, caucus::consistency::local)} {}

  store_caller linearizable; ///< For writes and linearizable reads.
  store_caller local; ///< For reads of this node's replica. They may be stale, but need no leader.
};

template <class T, class... Candidates>
inline constexpr bool is_one_of = (std::is_same_v<T, Candidates> || ...);

/// Sends the variant of a request that takes credentials, unless they are empty or there is none.
template <class Answer, class First, class... Rest>
void send_with_credentials(const store_caller& route, const credentials& caller,
                           const std::function<void(Answer&)>& on_answer,
                           const std::function<void(const caf::error&)>& on_error, First first,
                           Rest... rest) {
  if constexpr (is_one_of<First, put_request, erase_request, transaction>) {
    if (!caller.is_empty())
      return route.ask<Answer>(on_answer, on_error, caller, within_atom_v, uint64_t{UINT64_MAX},
                               std::move(first));
  } else if constexpr (is_one_of<First, within_atom, compact_atom, grant_atom, revoke_atom,
                                 renew_atom>) {
    if (!caller.is_empty())
      return route.ask<Answer>(on_answer, on_error, caller, first, std::move(rest)...);
  }
  route.ask<Answer>(on_answer, on_error, std::move(first), std::move(rest)...);
}

/// Sends a request in the name of `caller`, through one of the two members of `store`. The local
/// replica may not know a token that another node has just issued, so a local read that is refused
/// for its token is repeated as a linearizable one.
template <class Answer, class... Request>
void ask_as(const std::shared_ptr<const store_access>& store, const store_caller& route,
            const credentials& caller, const std::function<void(Answer&)>& on_answer,
            const std::function<void(const caf::error&)>& on_error, Request... request) {
  if constexpr (is_one_of<Answer, range_answer, leases_answer, access_answer>) {
    if (&route == &store->local && !caller.token_digest.empty()) {
      const auto repeat_if_refused = [=](Answer& answer) {
        if (answer.error == store_error::invalid_token)
          send_with_credentials<Answer>(store->linearizable, caller, on_answer, on_error,
                                        request...);
        else
          on_answer(answer);
      };
      return send_with_credentials<Answer>(route, caller, repeat_if_refused, on_error, request...);
    }
  }
  send_with_credentials<Answer>(route, caller, on_answer, on_error, std::move(request)...);
}

} // namespace kv
