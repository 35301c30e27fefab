#include "actors/classes/plain_calls.hpp"
#include "caucus/subscribe.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace caucus::classes {

struct guarded_callback {
  std::recursive_mutex mutex; ///< The callback may end its own subscription.
  std::shared_ptr<response_callback> callback;
  std::atomic<bool> has_ended{false};

  void run(raw_response update) {
    const std::lock_guard guard{mutex};
    if (const auto current = callback)
      run_callback(*current, std::move(update));
  }
};

struct callback_subscription : caf::ref_counted {
  ~callback_subscription() override {
    const std::lock_guard guard{target->mutex};
    target->callback.reset();
  }

  std::shared_ptr<guarded_callback> target = std::make_shared<guarded_callback>();
  subscription following;
};

namespace {

using bytes_listener = query_listener<std::string>;

bytes_listener::behavior_type listen(bytes_listener::pointer self,
                                     const std::shared_ptr<guarded_callback>& target) {
  return {[target](caf::update_atom, std::string& bytes) {
            target->run({call_outcome::value, std::move(bytes)});
          },
          [target, self](caf::update_atom, const caf::error& failure) {
            target->run(to_raw(self->system(), failure));
          }};
}

} // namespace

void retain(callback_subscription& object) noexcept { object.ref(); }
void release(callback_subscription& object) noexcept { object.deref(); }

counted_pointer<callback_subscription> subscribe(const actor_pointer& to, const definition& actor,
                                                 encoded_request query,
                                                 response_callback* callback) {
  auto made = caf::make_counted<callback_subscription>();
  made->target->callback.reset(callback);
  const auto listener = to.get()->home_system->spawn(listen, made->target);
  made->following = open_subscription(
    to.get(), {table_of(actor).find(query.id), std::move(query.arguments),
               caf::actor_cast<caf::actor>(listener), [](const caf::message& result) {
                 return caf::make_message(caf::update_atom{}, result.get_as<std::string>(0));
               }});
  made->following.monitored()->attach_functor(
    [target = made->target] { target->has_ended = true; });
  return made.get();
}

bool has_ended(const callback_subscription& state) { return state.target->has_ended; }

} // namespace caucus::classes
