#include "actors/replicated/machine/actor_machine.hpp"

#include "actors/message_state/idempotency_keys.hpp"
#include "actors/replicated/machine/hashing_sink.hpp"
#include "actors/replicated/machine/machine_services.hpp"
#include "actors/replicated/machine/request_parts.hpp"
#include "actors/replicated/machine/written_error.hpp"
#include "actors/shards/shard_names.hpp"
#include "actors/workers/thrown.hpp"

#include <new>

namespace caucus {

namespace {

shared_bytes reply_with(const auto& value) {
  return shared_bytes::copy_of(messaging::encode(value));
}

/// The requests of clients, unlike those of Caucus itself.
bool is_request(const shared_bytes& bytes) {
  return !bytes.view().starts_with(own_prefix) || bytes.size() == own_prefix.size()
         || is_own(bytes, own_command::named) || is_own(bytes, own_command::list_names)
         || is_own(bytes, own_command::visitor);
}

error refusal_of_query(const handler_row* row) {
  return {errc::rejected_by_machine,
          row != nullptr
            ? row->name + " is a command in this node's program, not a query"
            : "this program has no handler for the query; start its newest version on this node"};
}

} // namespace

actor_machine::actor_machine(handler_table table, machine_listener tells, std::string group)
  : table_{std::move(table)}, tells_{std::move(tells)}, group_{std::move(group)} {}

apply_result actor_machine::apply(const apply_context& context, const shared_bytes& command) {
  const auto before = std::exchange(last_, context).index;
  due_.reset();
  was_denied_ = false;
  if (command.view() == own_prefix) { // It changes nothing.
    compare_if_due(before);
    return shared_bytes{};
  }
  auto reply = is_request(command) ? apply_request(command.view())
               : is_own(command, own_command::keyed)
                 ? apply_keyed(command.view())
                 : apply_own(command.view().substr(own_prefix.size()));
  if (messages_)
    publish();
  if (!is_own(command, own_command::compare)) // Else comparing would go on by itself.
    compare_if_due(before);
  return reply;
}

actor_machine::invocation actor_machine::read_request(std::string_view bytes) const {
  const auto [sender, rest] = split_visitor(bytes);
  const auto message = split_message(rest);
  if (!message)
    return {};
  const auto [id, arguments] = *message;
  return {.row = table_.find(id),
          .arguments = arguments,
          .is_from_outside = true,
          .message = id,
          .visitor = sender};
}

apply_result actor_machine::execute_request(const invocation& x) {
  if (auto refused = refusal_of_new(x.message, {}))
    return *std::move(refused);
  if (auto denied = deny_command(x))
    return *std::move(denied);
  if (auto refused = refusal_of_paused(x.actor))
    return *std::move(refused);
  require_command(x.row);
  const auto reply = run_in_version(x);
  return reply ? apply_result{shared_bytes::copy_of(*reply)} : reply.reason();
}

apply_result actor_machine::evaluate_request(const invocation& x) const {
  if (auto refused = refusal_of_new(x.message, {}))
    return *std::move(refused);
  if (x.row == nullptr || x.row->is_command)
    return refusal_of_query(x.row);
  if (auto denied = deny_query(x))
    return *std::move(denied);
  return shared_bytes::copy_of(evaluate(x));
}

std::string actor_machine::run_handler(const invocation& x, void* state, effects& asked) const {
  std::string result;
  const handlers::encoded_sender sender{x.visitor, x.origin};
  asked.set_sender(&sender);
  x.row->run(state, asked, x.arguments, result);
  if (result.front() != 0 && !undoes_refusals()) // Replicas with the old program write no code.
    result.resize(result.size()
                  - read_written_error(std::string_view{result}.substr(1)).refusal_bytes);
  return result;
}

void actor_machine::require_command(const handler_row* row) {
  // Another program's replicas may know it: who doesn't must not go on with a state of its own.
  if (row == nullptr || !row->is_command)
    throw unreadable_command{"this program has no handler for a command in the log"
                             + (row ? ": " + row->name + " is a query here" : std::string{})};
}

void actor_machine::check_own_messages(effects& asked) const {
  const auto check = [this](const std::string& name) {
    if (table_.find_command(name) == nullptr)
      throw std::logic_error{"it asks to be sent " + name
                             + ", which isn't a command of its interface"};
  };
  for (const auto& x : asked.asked())
    if (x.kind != effect::kind::send)
      check(x.message);
  for (const auto& x : asked.messages())
    for (const auto* answer : {&x.on_result, &x.on_error})
      if (!answer->name.empty())
        check(answer->name);
  if (!terms_ || (asked.asked().empty() && asked.messages().empty() && !asked.has_dropped()))
    return;
  drop_new_messages(asked);
  use_recorded_spellings(asked);
}

std::string actor_machine::result_of_thrown(const handler_row& row) {
  try {
    throw;
  } catch (const unreadable_command&) {
    throw;
  } catch (const std::bad_alloc&) {
    throw;
  } catch (const disk_failure&) {
    throw;
  } catch (...) {
    std::string result;
    handlers::write_error(
      caf::make_error(caf::sec::runtime_error, row.name + " threw: " + describe_thrown()), result);
    return result;
  }
}

result<void> actor_machine::admit_messages(effects& asked, std::string_view sender) const {
  for (const auto& x : asked.messages())
    if (messages_ && messages_->calls().is_full_for(x))
      return error{errc::machine_busy, "too many calls are waiting for '" + x.name
                                         + "'; try again later (see caucus destinations)"};
  if (messages_)
    for (const auto& x : asked.messages())
      if (const auto full = messages_->outgoing().full_queue_for(x, sender))
        return error{errc::machine_busy, "too many messages are waiting for '" + *full
                                           + "'; try again later (see caucus actors)"};
  return {};
}

void actor_machine::take_effects(effects& asked, std::string_view sender_kind,
                                 std::string_view sender_name) {
  for (auto& x : asked.messages()) {
    messages().send(last_, {std::move(x), std::string{sender_kind}, std::string{sender_name}});
    has_news_for_relay_ = true;
  }
  const bool has_changed = !asked.asked().empty() || !asked.cancelled().empty();
  effects_.take(asked);
  if (has_changed && tells_.on_effects)
    tells_.on_effects(asked.cancelled());
}

void actor_machine::note_change(std::string_view actor) {
  if (changes_)
    changes_->add(last_.index.value(), table_.is_sharded ? hash_actor_name(actor) : 0);
}

apply_result actor_machine::apply_keyed(std::string_view command) {
  const auto keyed = split_keyed(command);
  if (!keyed)
    throw unreadable_command{"a command's idempotency key doesn't decode"};
  if (is_self_persisting()) // It doesn't replay its log, so it would forget.
    return error{errc::rejected_by_machine,
                 "an actor that keeps its own state (applied_index) takes no idempotency keys"};
  const auto named = split_named(keyed->request);
  auto call = read_request(named ? named->second : keyed->request);
  call.actor = named ? named->first : "";
  // A renewed token can have other claims.
  const auto hash_request = [&](std::string_view request) {
    return call.visitor.empty() ? hash_of_bytes(request) : hash_of_bytes(without_visitor(request));
  };
  const messaging::idempotency_keys::use use{call.actor, keyed->key, hash_request(keyed->request),
                                             keyed->timeout_ms};
  messaging::idempotency_keys keys{messages().table()};
  auto earlier = keys.find(last_, use);
  for (const auto rewrite : {&actor_machine::as_before_switch, &actor_machine::in_other_spelling})
    if (earlier && earlier->front() == static_cast<char>(messaging::key_verdict::other_request))
      if (const auto older = (this->*rewrite)(keyed->request))
        earlier =
          keys.find(last_, {use.actor, use.key, hash_request(older->view()), use.timeout_ms});
  was_repetition_ = earlier.has_value();
  if (earlier)
    return deny_command(call).value_or(shared_bytes::copy_of(*earlier));
  auto reply = apply_request(keyed->request);
  if (!reply || was_denied_) // Nothing was executed, so a retry may be.
    return reply;
  announce(keys.add(last_, use, reply->view()));
  return shared_bytes::copy_of(static_cast<char>(messaging::key_verdict::executed)
                               + std::string{reply->view()});
}

apply_result actor_machine::apply_own(std::string_view command) {
  switch (const auto kind = static_cast<own_command>(command.front())) {
    case own_command::arrived:
      for (const auto id : read_own<std::vector<uint64_t>>(command))
        if (effects_.remove(id))
          forget_effect(id);
      return shared_bytes{};
    case own_command::due: return apply_due(read_own<uint64_t>(command));
    case own_command::found: {
      auto found = read_own<found_actor>(command);
      effects_.note_found(found.id, std::move(found.who));
      return shared_bytes{};
    }
    case own_command::compare: {
      const auto vote = read_own<digest_vote>(command);
      if (vote.format == digest_format() && votes_.is_outvoted_by(vote))
        throw std::runtime_error{"after entry " + std::to_string(vote.index)
                                 + " its state differed from that of most replicas: a handler uses "
                                   "something that differs between them"};
      return shared_bytes{};
    }
    case own_command::switch_version:
      return apply_switch(read_own<upgrades::version_record>(command));
    case own_command::record_layout: return apply_layout(command);
    case own_command::step_calls: return apply_messaging(kind, command);
    default:
      if (kind >= own_command::maintain)
        return apply_data(command);
      return kind > own_command::record_layout ? apply_containment(kind, command)
                                               : apply_messaging(kind, command);
  }
}

apply_result actor_machine::apply_messaging(own_command kind, std::string_view command) {
  if (is_self_persisting()) { // It doesn't replay its log, so it would forget.
    if (kind == own_command::hold)
      return reply_with(true);
    if (kind == own_command::deliver || kind == own_command::dead_letters)
      return error{errc::rejected_by_machine,
                   "an actor that keeps its own state (applied_index) takes no messages"};
  }
  has_news_for_relay_ = true;
  switch (kind) {
    case own_command::deliver: {
      const auto receipt = messages().deliver(
        last_, read_own<messaging::delivery>(command),
        [this](const auto& x, uint64_t position) { return execute_message(x, position); });
      return receipt ? apply_result{reply_with(*receipt)} : receipt.reason();
    }
    case own_command::step_calls:
      return reply_with(
        messages().step_calls(last_, read_own<messaging::call_step>(command),
                              std::bind_front(&actor_machine::execute_message, this)));
    case own_command::settle: {
      const auto settled = messages().settle(last_, read_own<messaging::settlement>(command));
      return settled ? apply_result{shared_bytes{}} : settled.reason();
    }
    case own_command::resolve:
      messages().resolve(last_, read_own<messaging::resolution>(command));
      return shared_bytes{};
    case own_command::hold:
      return reply_with(messages().change_hold(last_, read_own<messaging::hold>(command)));
    case own_command::dead_letters:
      return reply_with(
        messages().change_dead_letters(last_, read_own<messaging::dead_letter_order>(command),
                                       [this](const messaging::envelope& x) { return resend(x); }));
    default: throw unreadable_command{"this program is older than a command in the log"};
  }
}

messaging::execution actor_machine::execute_message(const messaging::envelope& x,
                                                    uint64_t position) {
  const auto& content = x.message.content;
  if (!is_receiver(x.message))
    return {.error = "the group '" + group_ + "' doesn't have this actor"};
  if (x.is_unreadable)
    return {.error = "the receiver's program has no handler that can read " + content.name};
  const invocation call{.row = table_.find(handlers::hash_of(content.name)),
                        .arguments = content.arguments,
                        .actor = table_.is_sharded ? x.message.name : std::string_view{},
                        .position = position,
                        .origin = &x};
  if (const auto refused = refusal_of_new(handlers::hash_of(content.name), content.name))
    return {.error = refused->what};
  if (call.row == nullptr) {
    require_command(nullptr);
    std::unreachable();
  }
  result<std::string> reply = std::string{};
  try {
    reply = run_in_version(call);
  } catch (...) {
    if (call.row->is_command)
      throw;
    reply = result_of_thrown(*call.row);
  }
  if (!reply)
    return {.error = reply.reason().what};
  const auto& written = *reply;
  if (call.row->awaited_query != 0 && call.row->is_command && is_unfinished(written))
    return {.is_deferred = true};
  if (written.front() != 0)
    return {.error =
              failure_argument(x.message.on_error.name,
                               read_written_error(std::string_view{written}.substr(1)).reason)};
  return {.result = written.substr(1)};
}

result<std::string> actor_machine::call_handler(const invocation& x) {
  if (guard_ == nullptr || guard_->begin_call(x.position))
    return x.row->is_command ? execute_probed(x) : evaluate(x);
  depends_on_program_ = true;
  std::string reply;
  handlers::write_error(
    caf::make_error(caf::sec::runtime_error, x.row->name + " was skipped by an operator"), reply);
  return reply;
}

void actor_machine::compare_if_due(index_t before) {
  const auto every =
    tells_.compare_entries != nullptr ? tells_.compare_entries->load(std::memory_order_relaxed) : 0;
  const auto now = last_.index.value();
  if (every == 0 || now / every == before.value() / every)
    return;
  if (last_.is_replay) // Perhaps by another program than the one that voted.
    return;
  const auto found = digest();
  votes_.note_own(now, found);
  if (tells_.on_digest)
    tells_.on_digest({.index = now, .digest = found, .format = digest_format()});
}

void actor_machine::skip(const shared_bytes& command) {
  const auto left_out = [](const auto&, uint64_t) {
    return messaging::execution{.error = "skipped by an operator"};
  };
  // Else the next leader would have the timer, or the sender its messages, executed once more.
  if (is_own(command, own_command::due)) {
    const auto id = body_of<uint64_t>(command);
    if (const auto due = effects_.remove(id))
      use_up_timer({forget_effect(id), id}, {due_ns_of(*due), {due->message, due->arguments}});
  } else if (is_own(command, own_command::deliver) && !is_self_persisting()) {
    static_cast<void>(messages().deliver(last_, body_of<messaging::delivery>(command), left_out));
  } else if (is_own(command, own_command::step_calls)) {
    messages().step_calls(last_, body_of<messaging::call_step>(command), left_out);
  } else if (is_own(command, own_command::fire_timer) && messages_) {
    skip_timer(body_of<messaging::timer_id>(command));
  } else if (is_own(command, own_command::unpark) && messages_) {
    unpark(body_of<std::string>(command), true);
  }
  publish();
}

apply_result actor_machine::query(const shared_bytes& question) const {
  constexpr size_t effects_bytes = size_t{1} << 20;
  if (is_request(question))
    return answer_request(question);
  const auto own = question.view().substr(own_prefix.size());
  switch (static_cast<own_command>(own.front())) {
    case own_command::effects_after:
      return reply_with(effects_.after(read_own<uint64_t>(own), effects_bytes));
    case own_command::outgoing:
      return reply_with(
        messages_ ? messages_->read_outgoing(last_, read_own<messaging::outgoing_query>(own))
                  : messaging::outgoing_page{});
    case own_command::list_dead_letters:
      return reply_with(messages_ ? messages_->read_dead_letters(read_own<uint64_t>(own))
                                  : std::vector<messaging::dead_letter>{});
    case own_command::show_state:
      return shared_bytes::copy_of(show_state(read_own<std::string>(own)));
    case own_command::changes:
      if (!changes_)
        changes_ = std::make_unique<change_log>(
          std::max(last_.index, applied_index().value_or(index_t{})).value());
      return reply_with(changes_->after(read_own<uint64_t>(own)));
    case own_command::group_version: return reply_with(terms_ ? terms_->record.serial : 0);
    case own_command::program_types:
      return reply_with(version() != nullptr ? version()->program().types : type_versions{});
    case own_command::read_answers:
      return reply_with(read_answers(read_own<messaging::raw_reports>(own)));
    case own_command::convert_result: return convert_result(own);
    case own_command::agenda: return reply_with(read_agenda(read_own<agenda_query>(own)));
    case own_command::inspect_actor:
      return shared_bytes::copy_of(
        inspect_actor(table_.is_sharded ? read_own<std::string>(own) : ""));
    default: return answer_data(own);
  }
}

apply_result actor_machine::apply_data(std::string_view /*command*/) {
  throw unreadable_command{"this program is older than a command in the log"};
}

apply_result actor_machine::answer_data(std::string_view /*query*/) const {
  return error{errc::rejected_by_machine,
               "this program doesn't know the query; start its newest version on this node"};
}

messaging::message_state& actor_machine::messages() {
  if (!messages_)
    messages_ = std::make_unique<messaging::message_state>(
      tells_.services ? tells_.services->scratch : nullptr, group_);
  return *messages_;
}

void actor_machine::finish_restore() {
  votes_ = {};
  has_news_for_relay_ = true;
  depends_on_program_ = false;
  have_pauses_changed_ = true;
  if (tells_.on_effects)
    tells_.on_effects({});
  announce(0);
  publish();
}

uint64_t actor_machine::state_format() const {
  std::string outline;
  hashing_sink hash;
  return table_.state.outline(outline, type_limits()) || hash.take(outline) ? 0 : hash.hash();
}

} // namespace caucus
