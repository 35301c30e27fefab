#pragma once

#include "actors/cluster/common/outside_request.hpp"
#include "actors/workers/mailboxless_actor.hpp"

namespace caucus::cluster {

/// Looks like a group to clients, and hands their requests to a function, on the sender's thread.
class group_proxy final : public mailboxless_actor {
public:
  using server = std::function<void(call_request, callback<call_answer>)>;

  /// Takes the payload of one command, and gives its reply.
  using request_handler = std::function<void(std::string_view, callback<shared_bytes>)>;

  /// `serve` gets the requests that the `local_shortcut` doesn't take, if there is one.
  static caf::strong_actor_ptr make(caf::actor_system& system, server serve,
                                    caf::strong_actor_ptr shortcut = {});
  /// For requests of processes that aren't nodes yet.
  static caf::strong_actor_ptr make_handler(caf::actor_system& system, request_handler serve);
  group_proxy(caf::actor_config& config, server serve, caf::strong_actor_ptr shortcut)
    : mailboxless_actor{config}, serve_{std::move(serve)}, shortcut_{std::move(shortcut)} {}

  const char* name() const override { return "group_proxy"; }

private:
  void handle(caf::mailbox_element_ptr asked, spelling::run_queue* host) override;
  /// `outcomes`: how many a batch wants.
  template <class Answer>
  void pass_on(caf::mailbox_element& asked, call_request&& what, size_t outcomes = 0);

  const server serve_;
  const caf::strong_actor_ptr shortcut_;
};

} // namespace caucus::cluster
