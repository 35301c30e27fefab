#pragma once

#include "caucus/kind.hpp"
#include "caucus/response.hpp"

namespace caucus {

/// Ends its subscription when its last copy is destroyed or cancelled. That waits for a callback
/// that is running on another thread, and none follows.
class [[nodiscard]] query_subscription {
public:
  query_subscription() = default;
  explicit query_subscription(classes::counted_pointer<classes::callback_subscription> state)
    : state_{std::move(state)} {}

  void cancel() noexcept { state_ = {}; }
  /// Whether no update can follow, because the group is deleted or recovered, or the node has
  /// stopped. The last update says why.
  [[nodiscard]] bool has_ended() const { return !state_ || classes::has_ended(*state_); }

private:
  classes::counted_pointer<classes::callback_subscription> state_;
};

/// A handle of one actor of this class, from `node`, `connect` or a test's cluster. It retries
/// through elections, and executes each command at most once. Cheap to copy, and thread-safe. It
/// must not outlive its actor system.
template <class Actor>
class actor_ref {
public:
  actor_ref() = default;
  explicit actor_ref(classes::actor_pointer actor) : actor_{std::move(actor)} {}

  /// For plain threads: sends the message, and blocks until the answer or the handle's timeout. In
  /// a test, simulated time passes meanwhile.
  template <auto Message, class... Args>
  response<classes::result_of<Message>> call(const Args&... args) const {
    classes::require_plain_thread();
    return send<Message>(args...).wait();
  }
  /// The same without waiting. The messages of one thread are executed in their order.
  template <auto Message, class... Args>
  future_response<classes::result_of<Message>> send(const Args&... args) const {
    return future_response<classes::result_of<Message>>{
      start_call(actor_, classes::encode_request<Actor, Message>(args...))};
  }

  /// For CAF actors: `self->request` with this message. The result has `then`, `await` and
  /// `receive`, which take a function for the value and one for a `caf::error`.
  template <auto Message, class Self, class Timeout, class... Args>
  [[nodiscard]] auto request(const Self& self, Timeout timeout, const Args&... args) const {
    return classes::caf_request<classes::result_of<Message>>::send(
      self, actor_, timeout, classes::encode_request<Actor, Message>(args...));
  }

  /// Calls `on_update(response<Result>)` with the query's result, and again whenever that differs.
  /// The calls come one at a time, on a thread of the actor system.
  template <auto Query, class Callback, class... Args>
  query_subscription subscribe(Callback on_update, const Args&... args) const {
    static_assert(!classes::shape_of<Query>::is_command,
                  "caucus: only a query, which is a const member function, can be subscribed to");
    auto query = classes::encode_request<Actor, Query>(args...);
    return query_subscription{classes::subscribe(
      actor_, classes::definition_of<Actor>(), std::move(query),
      classes::make_callback<response<classes::result_of<Query>>>(std::move(on_update)))};
  }

  explicit operator bool() const noexcept { return static_cast<bool>(actor_); }
  /// For `caucus::reading` and `caucus::actor_addr_of`.
  [[nodiscard]] const classes::actor_pointer& pointer() const noexcept { return actor_; }

private:
  classes::actor_pointer actor_;
};

} // namespace caucus
