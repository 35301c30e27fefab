#pragma once

#include "actors/cluster/common/cluster_context.hpp"
#include "actors/cluster/common/outside_request.hpp"
#include "actors/workers/on_worker.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace caucus::cluster {

/// The base of the cluster's actors: their context, and how they ask and answer each other.
template <class Interface>
class cluster_actor : public on_worker<typename Interface::base> {
public:
  using behavior_type = typename Interface::behavior_type;

  cluster_actor(caf::actor_config& config, spelling::run_queue* home, cluster_context* context)
    : on_worker<typename Interface::base>{config, home}, context_{*context} {}

protected:
  /// Sends a request. `on_done` runs in this actor, unless it ends before.
  template <class T, class Actor, class Request>
  void ask(const Actor& whom, Request what, const std::type_identity_t<callback<T>>& on_done) {
    this->request(whom, caf::infinite, std::move(what))
      .then([on_done](reply<T>& x) { on_done(std::move(x.value)); },
            [on_done](const caf::error& why) { on_done(to_error(why)); });
  }
  /// Sends a request through the router of its group.
  void ask_group(routed_request what, const callback<call_answer>& on_done) {
    const auto& router = context_.routers.of(what.by->name);
    ask<call_answer>(router, std::move(what), on_done);
  }

  /// Sends one command to the catalog.
  void command(catalog_command what, const callback<uint64_t>& on_done) {
    ask<uint64_t>(context_.catalog, std::move(what), on_done);
  }
  /// Takes the duty to answer the request that is being handled. The handler then returns
  /// `later<T>()`.
  template <class T>
  [[nodiscard]] callback<T> responder() {
    return [to = reply_address::of(*this->current_mailbox_element(),
                                   caf::strong_actor_ptr{this->ctrl()})](result<T> x) mutable {
      to.deliver(reply<T>{std::move(x)});
    };
  }
  template <class T>
  [[nodiscard]] static replies<T> later() {
    return caf::delegated<reply<T>>{};
  }
  /// Monotonic time in nanoseconds. Not comparable between processes.
  [[nodiscard]] int64_t now_ns() {
    return std::chrono::nanoseconds{this->clock().now().time_since_epoch()}.count();
  }

  cluster_context& context_;
};

/// Narrows the answer to a call to the alternative that its request has.
template <class Answer>
callback<call_answer> expecting(callback<Answer> on_done) {
  return [on_done = std::move(on_done)](result<call_answer> x) {
    if (auto* value = x ? std::get_if<Answer>(&*x) : nullptr)
      return on_done(std::move(*value));
    on_done(x ? error{errc::malformed, "the answer is one to something else"} : x.reason());
  };
}

} // namespace caucus::cluster
