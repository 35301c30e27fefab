#include "actors/replicated/handles/typed_handle.hpp"

#include "actors/call/envelope.hpp"
#include "actors/replicated/handles/command_check.hpp"
#include "actors/replicated/handles/outcome_request.hpp"
#include "actors/replicated/handles/result_wait.hpp"
#include "actors/replicated/machine/actor_machine.hpp"
#include "actors/replicated/machine/handler_kinds.hpp"
#include "actors/replicated/subscriptions/subscription_hub.hpp"
#include "actors/workers/thrown.hpp"
#include "caucus/outcome_error.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// Lets a function take the place of a caller's mailbox.
class callback_answer final : public batch_answer {
public:
  explicit callback_answer(std::function<void(const outcome&)> done)
    : batch_answer{{}, 0}, done_{std::move(done)} {}

  void set(size_t /*position*/, outcome result, spelling::run_queue* /*waker*/) override {
    try {
      done_(result);
    } catch (const std::bad_alloc&) { // The thread may be a replica's, whose group would stop.
      done_ = nullptr;
    }
  }

private:
  std::function<void(const outcome&)> done_;
};

} // namespace

typed_handle::typed_handle(caf::actor_config& cfg, setup how)
  : mailboxless_actor{cfg},
    table_{how.table},
    room_{std::move(how.room)},
    request_bytes_max_{how.request_bytes_max},
    fault_{std::move(how.fault)},
    client_{std::move(how.client)},
    group_{std::move(how.group)},
    subscribed_group_{std::move(how.subscribed_group)},
    timeout_{how.timeout},
    name_{std::move(how.name)},
    node_{how.node},
    gate_{std::move(how.gate)} {}

client_actor typed_handle::client() const {
  std::shared_lock guard{mutex_};
  return client_;
}

bool typed_handle::has_failed() const {
  std::shared_lock guard{mutex_};
  return fault_.code != errc::none;
}

std::string typed_handle::why_not() const {
  std::shared_lock guard{mutex_};
  return fault_.code == errc::none ? "the node is stopped" : fault_.what;
}

void typed_handle::fail(error why) {
  const error fault{why.code, refusal_of_quarantined(why.what).detail};
  group_actor group;
  {
    std::unique_lock guard{mutex_};
    fault_ = fault;
    group = group_;
  }
  if (cleanup(caf::make_error(caf::sec::runtime_error, why.what), nullptr) && group)
    leave_successor(group, fault);
}

void typed_handle::leave_successor(const group_actor& group, error why) {
  caf::actor_config config;
  const auto next = caf::make_actor<typed_handle, caf::strong_actor_ptr>(
    id(), node(), &home_system(), config,
    setup{.table = table_, .client = {}, .room = room_, .fault = std::move(why), .group = group});
  home_system().registry().put(id(), next);
  // The registry lets go of what has ended.
  caf::actor_cast<caf::abstract_actor*>(group)->attach_functor([next] {
    static_cast<typed_handle*>(next->get())->cleanup(caf::exit_reason::user_shutdown, nullptr);
  });
}

void typed_handle::tell_stopped(const std::string& why) {
  cleanup(caf::make_error(caf::sec::runtime_error, why), nullptr);
}

void typed_handle::handle(caf::mailbox_element_ptr element, spelling::run_queue* host) {
  ask(std::move(element), host, {});
}

void typed_handle::ask(caf::mailbox_element_ptr element, spelling::run_queue* host,
                       reading_terms terms) {
  if (const auto* row = table_.find(element->content()))
    return pass_on(*element, *row, terms, {}, ctrl());
  if (!element->content().match_elements<outcome_request>())
    return answer_distant(element, host);
  const auto& [payload, done] = element->content().get_as<outcome_request>(0);
  const bool is_bare_message = !own_command_in(payload.view());
  const auto call = is_bare_message ? call_envelope::parse(payload.view()) : std::nullopt;
  const auto* row = call ? table_.find(call->message) : nullptr;
  const auto to = row != nullptr ? admit(*row, payload.size())
                                 : error{errc::invalid_proposal, "the actor has no such message"};
  if (!to)
    return done(failed_outcome(to.reason().code, to.reason().what));
  auto who = std::make_shared<caller>(std::make_shared<callback_answer>(done), 0, nullptr, room_,
                                      payload.size() + admission::overhead_bytes);
  caf::anon_send(*to, typed_request{row, payload, 0, std::move(who), terms});
}

bool typed_handle::refuse_unreadable(caf::mailbox_element& asked) {
  const auto refuse = [&](auto told) {
    reply_address::of(asked, caf::strong_actor_ptr{ctrl()}).deliver(std::move(told));
    return true;
  };
  const auto judge = [this](const command& x) {
    if (gate_.holds_delivery(x.payload))
      return failed_outcome(errc::change_too_early,
                            "it doesn't run the version of the message yet (see caucus kinds)");
    return can_read(table_, x.payload)
             ? failed_outcome(errc::proposal_dropped,
                              "sent together with a command that can't be read")
             : failed_outcome(
               errc::invalid_proposal,
               "this node's program can't read the command: it has another "
               "version of the message; a new one works once all nodes run the new program");
  };
  const auto passes = [this](const command& x) {
    return can_read(table_, x.payload) && (gate_.is_open() || !gate_.holds_delivery(x.payload));
  };
  const auto& content = asked.content();
  if (content.match_elements<command>()) {
    const auto& one = content.get_as<command>(0);
    return !passes(one) && refuse(judge(one));
  }
  if (!content.match_elements<command_batch>())
    return false;
  const auto& all = content.get_as<command_batch>(0).commands;
  if (std::all_of(all.begin(), all.end(), passes))
    return false;
  std::vector<outcome> told;
  std::transform(all.begin(), all.end(), std::back_inserter(told), judge);
  return refuse(std::move(told));
}

bool typed_handle::hold_or_convert(caf::mailbox_element_ptr& asked) {
  const auto refuse = [&](auto told) {
    reply_address::of(*asked, caf::strong_actor_ptr{ctrl()}).deliver(std::move(told));
    return true;
  };
  const auto& content = asked->content();
  if (content.match_elements<query_batch>()) {
    const auto& all = content.get_as<query_batch>(0).payloads;
    return std::ranges::any_of(all, [this](const auto& x) { return gate_.holds_query(x); })
           && refuse(std::vector(all.size(), gate_.refusal_for_now()));
  }
  if (content.match_elements<command>()) {
    auto one = content.get_as<command>(0);
    if (gate_.holds_commands())
      return refuse(gate_.refusal_for_now());
    gate_.convert({&one, 1});
    asked = spelling::element(asked->sender, asked->mid, std::move(one));
  } else if (content.match_elements<command_batch>()) {
    auto batch = content.get_as<command_batch>(0);
    if (gate_.holds_commands())
      return refuse(std::vector(batch.commands.size(), gate_.refusal_for_now()));
    gate_.convert(batch.commands);
    asked = spelling::element(asked->sender, asked->mid, std::move(batch));
  }
  return false;
}

void typed_handle::answer_distant(caf::mailbox_element_ptr& asked, spelling::run_queue* host) {
  group_actor group;
  {
    std::shared_lock guard{mutex_};
    group = group_;
  }
  const bool is_greeting = asked->content().match_elements<handlers_request>();
  if (is_greeting && has_failed()) {
    refuse_with(*asked, make_response_error(errc::stopping, why_not()));
  } else if (!group) {
    answer_without_group(*asked);
  } else if (is_greeting) {
    handler_kinds told;
    told.request_bytes_max = request_bytes_max_;
    for (const bool is_command : {true, false})
      for (const auto& row : table_.rows)
        if (row.is_command == is_command) {
          (is_command ? told.commands : told.queries).push_back(row.id);
          told.results.push_back(row.result);
        }
    reply_address::of(*asked, caf::strong_actor_ptr{ctrl()}).deliver(std::move(told));
  } else if (!gate_.is_open() && !has_failed() && hold_or_convert(asked)) {
    return;
  } else if (!refuse_unreadable(*asked)) { // Else every replica that can't read it would stop.
    // It knows what is none of its messages.
    caf::actor_cast<caf::abstract_actor*>(group)->enqueue(std::move(asked), host);
  }
}

void typed_handle::answer_without_group(caf::mailbox_element& asked) {
  const auto& content = asked.content();
  const bool is_known = has_failed() && !name_.empty();
  if (is_known && content.match_elements<status_request>())
    reply_address::of(asked, caf::strong_actor_ptr{ctrl()})
      .deliver(
        group_status{.group = name_, .node = node_, .role = "quarantined", .fault = why_not()});
  else if (is_known && content.match_elements<members_request>())
    reply_address::of(asked, caf::strong_actor_ptr{ctrl()})
      .deliver(group_members{.node = node_, .fault = why_not()});
  else
    refuse_with(asked, caf::make_error(client() ? caf::sec::unexpected_message
                                                : caf::sec::request_receiver_down));
}

void typed_handle::pass_on(caf::mailbox_element& asked, const handler_row& row, reading_terms terms,
                           std::string_view prefix, caf::strong_actor_ptr answering) {
  auto reply = reply_address::of(asked, std::move(answering), &row);
  const auto sender = asked.sender ? asked.sender->id() : 0;
  shared_bytes bytes;
  try { // The application's `inspect`, on its sender's thread.
    bytes = encode_request(row, asked.content(), prefix);
  } catch (...) {
    reply.deliver(
      failed_outcome(errc::rejected_by_machine,
                     "the arguments of " + row.name + " can't be written: " + describe_thrown()));
    return;
  }
  const auto to = admit(row, bytes.size());
  if (!to)
    return reply.deliver(failed_outcome(to.reason().code, to.reason().what));
  const auto taken = bytes.size() + admission::overhead_bytes;
  std::shared_ptr<caller> who;
  if (row.awaited_query == 0) {
    who = std::make_shared<caller>(std::move(reply), room_, taken);
  } else {
    auto done = awaiting_result(ctrl(), row, bytes, result_wait_default,
                                [reply](const outcome& x) mutable { reply.deliver(x); });
    who = std::make_shared<caller>(std::make_shared<callback_answer>(std::move(done)), 0, nullptr,
                                   room_, taken);
  }
  caf::anon_send(*to, typed_request{&row, std::move(bytes), sender, std::move(who), terms});
}

result<client_actor> typed_handle::admit(const handler_row& row, size_t bytes) {
  auto to = client();
  if (!to)
    return error{errc::stopping, why_not()};
  if (room_->is_closed())
    return error{errc::stopping, "the node is stopping; ask another one"};
  if (bytes > request_bytes_max_) // In a batch it would hold up all others.
    return error{errc::proposal_too_large, row.name + " with " + std::to_string(bytes)
                                             + " bytes exceeds proposal-bytes-max "
                                             + std::to_string(request_bytes_max_)};
  if (!room_->take(1, bytes + admission::overhead_bytes))
    return error{errc::proposal_dropped,
                 "too many requests are waiting for this actor; try again later"};
  return to;
}

void typed_handle::submit(const handler_row& row, shared_bytes request,
                          std::function<void(const outcome&)> done) {
  const auto to = admit(row, request.size());
  if (!to)
    return done(failed_outcome(to.reason().code, to.reason().what));
  // Such requests have no order. Each session has a window, so a backlog is spread over several.
  const auto waiting = room_->commands();
  const auto sender = waiting < batch_limit::at_most ? 0 : waiting;
  auto who = std::make_shared<caller>(std::make_shared<callback_answer>(std::move(done)), 0,
                                      nullptr, room_, request.size() + admission::overhead_bytes);
  caf::anon_send(*to, typed_request{&row, std::move(request), sender, std::move(who)});
}

void typed_handle::subscribe(const std::shared_ptr<subscriber>& who, shared_bytes query,
                             uint32_t name_hash) {
  if (query.size() > request_bytes_max_ && client())
    return who->on_end({errc::proposal_too_large, "the query exceeds proposal-bytes-max"});
  std::unique_lock guard{mutex_};
  if (!client_ || !subscribed_group_) {
    guard.unlock();
    return who->on_end({errc::stopping, why_not()});
  }
  if (!hub_)
    hub_ = home_system().spawn<subscription_hub>(subscribed_group_, timeout_);
  // Under the lock, so that the hub gets this before it is told to end.
  who->connect(hub_, ctrl(), {++last_subscription_, who, std::move(query), name_hash});
}

void typed_handle::end_subscriptions() {
  subscribed_group_ = nullptr;
  if (const auto hub = std::exchange(hub_, nullptr))
    caf::anon_send_exit(hub, caf::exit_reason::user_shutdown);
}

void typed_handle::on_cleanup(const caf::error& reason) {
  std::unique_lock guard{mutex_};
  const bool has_failed = reason == caf::sec::runtime_error;
  if (has_failed && !group_) // tell_stopped
    return;
  end_subscriptions();
  // Nobody holds it any more, but it may have commands; or its group tells who waits why it failed.
  if (client_ && (has_failed || reason == caf::exit_reason::unreachable))
    caf::anon_send(client_, client_finish{});
  else if (client_)
    caf::anon_send_exit(client_, caf::exit_reason::user_shutdown);
  client_ = nullptr;
  if (!has_failed) // Which refuses other programs' requests itself.
    group_ = nullptr;
}

void typed_handle::on_unreachable() {
  cleanup(caf::exit_reason::unreachable, nullptr); // Does nothing if it has ended before.
  finish_client();
}

/// CAF 1.x doesn't tell an actor that has ended that nobody holds it.
typed_handle::~typed_handle() { finish_client(); }

void typed_handle::finish_client() {
  end_subscriptions();
  if (const auto left = std::exchange(client_, nullptr))
    caf::anon_send(left, client_finish{});
}

} // namespace caucus
