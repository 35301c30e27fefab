#pragma once

#include "apps/kv/store_actor.hpp"

#include <caf/event_based_actor.hpp>
#include <caucus/local_messages.hpp>
#include <caucus/reading.hpp>

#include <chrono>
#include <functional>

namespace kv {

/// Something to do on the caller's actor.
struct store_call {
  std::function<void(caf::event_based_actor*)> run;
};

} // namespace kv

CAUCUS_BEGIN_LOCAL_MESSAGES(kv_local, 100)
CAUCUS_LOCAL_MESSAGE(kv_local, kv::store_call)
CAUCUS_END_LOCAL_MESSAGES(kv_local)

namespace kv {

/// How threads without an actor of their own ask the store. What is asked meanwhile goes out
/// together: the handle makes batches.
class store_caller {
public:
  store_caller(caf::actor_system& system, store_actor store);
  ~store_caller();
  store_caller(const store_caller&) = delete;
  store_caller& operator=(const store_caller&) = delete;

  /// `on_answer` and `on_error` run on the actor and mustn't wait. Thread-safe.
  template <class Answer, class... Request>
  void ask(const std::function<void(Answer&)>& on_answer,
           const std::function<void(const caf::error&)>& on_error, Request... request) const {
    call({[=, store = store_](caf::event_based_actor* self) {
      self->request(store, caf::infinite, request...)
        .then([on_answer](Answer& x) { on_answer(x); },
              [on_error](const caf::error& why) { on_error(why); });
    }});
  }

  /// Runs `then` on the actor after the delay. Thread-safe.
  void after(std::chrono::milliseconds delay, std::function<void()> then) const;

private:
  void call(store_call x) const;

  store_actor store_;
  caf::actor actor_;
};

/// The two ways to ask.
struct store_access {
  store_access(caf::actor_system& system, const store_actor& store)
    : shared{system, store}, own{system, caucus::reading(store, caucus::consistency::local)} {}

  store_caller shared; ///< Its reads are linearizable.
  store_caller own;    ///< Reads this node's replica as it is, also without a leader.
};

} // namespace kv
