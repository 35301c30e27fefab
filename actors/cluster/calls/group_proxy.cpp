#include "actors/cluster/calls/group_proxy.hpp"

#include "actors/cluster/calls/local_shortcut.hpp"
#include "actors/interfaces/caller.hpp"

namespace caucus::cluster {

caf::strong_actor_ptr group_proxy::make(caf::actor_system& system, server serve,
                                        caf::strong_actor_ptr shortcut) {
  return make_unscheduled<group_proxy>(system, std::move(serve), std::move(shortcut));
}

caf::strong_actor_ptr group_proxy::make_handler(caf::actor_system& system, request_handler serve) {
  return make(system, [serve = std::move(serve)](const call_request& what,
                                                 const callback<call_answer>& done) {
    const auto* batch = std::get_if<command_batch>(&what);
    const bool is_one = batch != nullptr && batch->commands.size() == 1;
    serve(is_one ? batch->commands.front().payload.view() : "",
          [done](const result<shared_bytes>& x) {
            if (x)
              done(call_answer{std::vector{outcome{.kind = outcome_kind::committed, .reply = *x}}});
            else
              done(x.reason());
          });
  });
}

template <class Answer>
void group_proxy::pass_on(caf::mailbox_element& asked, call_request&& what, size_t outcomes) {
  constexpr bool is_batch = std::is_same_v<Answer, std::vector<outcome>>;
  auto answer = [=, reply = reply_address::of(asked, caf::strong_actor_ptr{ctrl()})](
                  result<call_answer> told) mutable {
    auto* value = told ? std::get_if<Answer>(&*told) : nullptr;
    if constexpr (is_batch)
      value = value != nullptr && value->size() == outcomes ? value : nullptr;
    if (value != nullptr)
      return reply.deliver(std::move(*value));
    const auto why = told
                       ? error{errc::leadership_lost, "the node's answer is one to something else"}
                       : told.reason();
    if constexpr (is_batch)
      reply.deliver(Answer(outcomes, failed_outcome(why.code, why.what)));
    else if constexpr (std::is_same_v<Answer, outcome>)
      reply.deliver(failed_outcome(why.code, why.what));
    else
      reply.deliver(caf::make_message(make_response_error(why.code, why.what)));
  };
  serve_(std::move(what), std::move(answer));
}

void group_proxy::handle(caf::mailbox_element_ptr asked, spelling::run_queue*) {
  if (shortcut_ && local_shortcut::of(shortcut_).try_send(asked, ctrl()))
    return;
  const auto& content = asked->content();
  if (content.match_elements<command_batch>()) {
    const auto& batch = content.get_as<command_batch>(0);
    pass_on<std::vector<outcome>>(*asked, batch, batch.commands.size());
  } else if (content.match_elements<query_batch>()) {
    const auto& batch = content.get_as<query_batch>(0);
    pass_on<std::vector<outcome>>(*asked, batch, batch.payloads.size());
  } else if (content.match_elements<open_session>()) {
    pass_on<outcome>(*asked, content.get_as<open_session>(0));
  } else if (content.match_elements<close_session>()) {
    pass_on<outcome>(*asked, content.get_as<close_session>(0));
  } else if (content.match_elements<handlers_request>()) {
    pass_on<handler_kinds>(*asked, handlers_request{});
  } else if (content.match_elements<members_request>()) {
    pass_on<group_members>(*asked, members_request{});
  } else {
    refuse_with(*asked, caf::make_error(caf::sec::unexpected_message));
  }
}

} // namespace caucus::cluster
