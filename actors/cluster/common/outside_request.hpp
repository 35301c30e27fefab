#pragma once

#include "actors/cluster/common/interfaces.hpp"
#include "actors/interfaces/error_words.hpp"
#include "actors/workers/mailboxless_actor.hpp"
#include "caucus/outcome_error.hpp"

#include <caf/actor_system.hpp>

namespace caucus::cluster {

/// Stands in for a caller that is no actor, and calls it back exactly once.
template <class T>
class reply_receiver final : public mailboxless_actor {
public:
  reply_receiver(caf::actor_config& config, callback<T> done)
    : mailboxless_actor{config}, done_{std::move(done)} {}
  ~reply_receiver() override { finish(has_stopped()); }
  reply_receiver(const reply_receiver&) = delete;
  reply_receiver& operator=(const reply_receiver&) = delete;

  const char* name() const override { return "reply_receiver"; }

private:
  static error has_stopped() { return {errc::node_stopped, "the node has stopped"}; }

  void handle(caf::mailbox_element_ptr response, spelling::run_queue* /*host*/) override {
    auto& content = response->content();
    if (content.template match_elements<reply<T>>())
      finish(std::move(content.template get_mutable_as<reply<T>>(0).value));
    else
      finish(has_stopped());
  }
  void finish(result<T> x) {
    if (done_)
      std::exchange(done_, nullptr)(std::move(x));
  }

  callback<T> done_;
};

/// Sends a request from any thread. `done` runs on the thread that answers, and mustn't wait.
template <class T, class Actor, class Request>
void ask_from_outside(const Actor& whom, Request what, std::type_identity_t<callback<T>> done) {
  auto receiver = make_unscheduled<reply_receiver<T>>(whom->home_system(), std::move(done));
  caf::actor_cast<caf::abstract_actor*>(whom)->enqueue(
    spelling::element(std::move(receiver), caf::make_message_id(uint64_t{1}), std::move(what)),
    nullptr);
}

} // namespace caucus::cluster
