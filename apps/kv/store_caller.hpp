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

} // namespace kv
