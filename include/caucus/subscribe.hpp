#pragma once

// Follows the result of a query while its actor changes:
//
//     caucus::query_listener<int64_t>::behavior_type show_balance() {
//       return {[](caf::update_atom, int64_t cents) { std::cout << cents << '\n'; },
//               [](caf::update_atom, const caf::error& why) { … }};
//     }
//
//     auto following = caucus::subscribe(alice, system.spawn(show_balance), balance_atom_v);

#include "caucus/detail/message_choice.hpp"
#include "caucus/detail/sent_rows.hpp"

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>

namespace caucus {

/// Gets a query's result, and again whenever it differs. The next one is sent when the listener has
/// answered, so a slow listener skips values. It never gets an older value after a newer one.
///
/// An error is the handler's own, or says that the actor can't be reached for now
/// (`is_not_executed`); values follow when that changes. If no value can follow any more, the last
/// error says why, and `subscription::monitored` ends.
template <class Result>
using query_listener = interface<caf::result<void>(caf::update_atom, Result),
                                 caf::result<void>(caf::update_atom, caf::error)>;

/// Ends its subscription when it is destroyed. The end of the listener does so, too.
class [[nodiscard]] subscription {
public:
  subscription() = default;
  explicit subscription(caf::actor worker) : worker_{std::move(worker)} {}
  subscription(subscription&&) noexcept = default;
  subscription& operator=(subscription&& other) noexcept;
  subscription(const subscription&) = delete;
  subscription& operator=(const subscription&) = delete;
  ~subscription() { cancel(); }

  /// One more value may be on its way to the listener.
  void cancel() noexcept;
  /// An actor that ends with the subscription, for `monitor`: when the group is deleted or
  /// recovered, or the program's node stops.
  [[nodiscard]] const caf::actor& monitored() const noexcept { return worker_; }

private:
  caf::actor worker_;
};

/// What `subscribe` leaves of its types.
struct subscribed_query {
  const handler_row* row = nullptr;
  std::string arguments;
  caf::actor listener;
  /// Puts the atom in front of a result.
  caf::message (*make_update)(const caf::message& result) = nullptr;
};

subscription open_subscription(const caf::strong_actor_ptr& actor, subscribed_query query);

/// Subscribes to the query that `message` is. `actor` is a handle that `node`, `connect` or
/// `connect_actors` has returned in this process; with another one this throws
/// `std::invalid_argument`. Doesn't block.
template <class Interface, class Listener, class... Message>
subscription subscribe(const Interface& actor, const Listener& listener, Message&&... message) {
  static_assert(handlers::understands<Interface, Message...>,
                "caucus: subscribe(): these arguments are no message of the Interface");
  using chosen = handlers::chosen_message<Interface, Message...>;
  using result = typename chosen::result;
  static_assert(!std::is_void_v<result>, "caucus: subscribe(): this message has no result");
  static_assert(std::is_convertible_v<Listener, query_listener<result>>,
                "caucus: subscribe(): the listener must be a caucus::query_listener of the query's "
                "result");
  static const auto row = handlers::row_of_sent<typename chosen::signature>();
  const auto encode = [](const auto&... args) {
    return handlers::encode_message(nullptr, args...);
  };
  return open_subscription(caf::actor_cast<caf::strong_actor_ptr>(actor),
                           {&row,
                            chosen::convert(encode, std::forward<Message>(message)...).arguments,
                            caf::actor_cast<caf::actor>(listener), [](const caf::message& value) {
                              return caf::make_message(caf::update_atom{}, value.get_as<result>(0));
                            }});
}

} // namespace caucus
