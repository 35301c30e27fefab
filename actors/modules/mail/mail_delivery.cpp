// Another part of mail: the commands of the relay, and the holds that refuse them.

#include "actors/call/written_error.hpp"
#include "actors/modules/common/causes.hpp"
#include "actors/modules/common/handler_run.hpp"
#include "actors/modules/mail/mail.hpp"

namespace caucus::modules {

namespace {

/// How far a stream is executed, and whether it is closed.
using stream_progress = std::pair<uint64_t, bool>;

/// Collects messages during a pass over a queue, because answering one may add to that queue.
class failed_messages {
public:
  void add(messaging::envelope x, const std::string& reason, bool is_in_doubt) {
    x.message.content = {};
    all_.emplace_back(std::move(x), is_in_doubt ? messaging::doubt_mark + reason : reason);
  }
  void answer(mail& through) {
    for (auto& [x, reason] : all_)
      through.conclude(std::move(x), {.error = std::move(reason)});
  }

private:
  std::vector<std::pair<messaging::envelope, std::string>> all_;
};

} // namespace

result<messaging::receipt> mail::deliver(messaging::delivery x, handling how) {
  if (auto refused = pauses_.refusal_if_full())
    return *std::move(refused);
  if (auto refused = context_.refusal_of_messages())
    return *std::move(refused);
  if (auto passed = pass_holds(); !passed)
    return passed.reason();
  head.has_received = true;
  const auto key = messaging::make_key(key_spaces::incoming_stream, x.stream);
  const auto stored = context_.records.find(key);
  auto [executed, is_closed] =
    stored ? messaging::decode<stream_progress>(*stored) : stream_progress{};
  // Nobody can send the missing messages again. Closing makes it certain that the later ones, which
  // the sender turns into dead letters, are never executed here.
  is_closed = is_closed || x.acknowledged > executed;
  for (size_t i = 0; i < x.messages.size() && !is_closed; ++i) {
    if (x.first_number + i != executed + 1)
      continue;
    ++executed;
    auto& cause = x.messages[i].cause;
    if (!context_.draft) // The sender's shard may log outcomes before this one does.
      cause = 0;
    else if (cause == 0)
      cause = derive_cause(x.stream | 1, executed);
    receive(x.messages[i], i + 1, how);
  }
  context_.records.replace(key, stored, messaging::encode(executed, is_closed));
  return messaging::receipt{x.stream, executed, is_closed};
}

std::string mail::describe_delivery(const messaging::delivery& x, uint64_t position) const {
  if (position == 0 || position > x.messages.size())
    return "messages from other actors";
  const auto& one = x.messages[position - 1];
  return one.message.content.name + " for " + context_.path_of(one.message.name) + " from "
         + messaging::actor_path(one.sender_kind, one.sender_name);
}

void mail::receive(const messaging::envelope& x, uint64_t position, handling how) {
  const auto actor = x.message.kind.empty() ? std::string_view{} : std::string_view{x.message.name};
  if (pauses_.parks(actor))
    pauses_.queues().park(actor, {.message = x});
  else
    execute(x, position, how, true);
}

bool mail::execute(const messaging::envelope& x, uint64_t position, handling how,
                   bool shares_command) try {
  conclude(x, how == handling::run ? run(x, position, shares_command)
                                   : execution{.error = "skipped by an operator"});
  return true;
} catch (const call_deferred& why) {
  pauses_.wait(x.message.name, why, {.message = x});
  return false;
}

bool mail::is_receiver(const handlers::addressed_message& x) const {
  return x.kind == context_.kind
         && (!context_.shard || (context_.has_name(x.name) && check_actor_name(x.name)));
}

mail::execution mail::run(const messaging::envelope& x, uint64_t position, bool shares_command) {
  const auto& content = x.message.content;
  if (!is_receiver(x.message))
    return {.error = "the group '" + context_.group + "' doesn't have this actor"};
  if (x.is_unreadable)
    return {.error = "the receiver's program has no handler that can read " + content.name};
  const auto id = handlers::hash_of(content.name);
  if (const auto refused = versions_.refusal_of_new(id, content.name))
    return {.error = refused->what};
  const auto* row = context_.program.find(id);
  if (row == nullptr)
    throw_missing_command(nullptr);
  result<std::string> reply = std::string{};
  try {
    reply = calls_.run_in_version({.row = row,
                                   .arguments = content.arguments,
                                   .actor = context_.shard ? x.message.name : std::string_view{},
                                   .position = position,
                                   .origin = &x,
                                   .cause = x.cause,
                                   .shares_command = shares_command});
  } catch (...) {
    if (row->is_command)
      throw;
    reply = result_of_thrown(*row);
  }
  if (!reply)
    return {.error = reply.reason().what};
  const auto& written = *reply;
  if (row->awaited_query != 0 && row->is_command && is_unfinished(written))
    return {.is_deferred = true};
  if (written.front() != 0)
    return {.error =
              failure_argument(x.message.on_error.name,
                               read_written_error(std::string_view{written}.substr(1)).reason)};
  return {.result = written.substr(1)};
}

result<void> mail::settle(const messaging::settlement& receipts) {
  if (auto passed = pass_holds(); !passed)
    return passed;
  failed_messages refused;
  for (const auto& [queue, one] : receipts)
    head.outgoing.settle(queue, one, [&](auto x, const std::string& reason, bool is_in_doubt) {
      if (!is_step(x))
        return letters_.add(std::move(x), reason, is_in_doubt);
      refused.add(std::move(x), reason, is_in_doubt);
    });
  refused.answer(*this);
  return {};
}

void mail::resolve(const messaging::resolution& x) {
  has_news_for_relay_ = true;
  failed_messages refused;
  head.outgoing.resolve(context_.now, x,
                        [&](auto one, const std::string& reason, bool is_in_doubt) {
                          // An error tells an actor that its message wasn't executed, so none is
                          // sent in doubt.
                          if ((is_in_doubt && !is_step(one)) || one.message.on_error.name.empty())
                            return letters_.add(std::move(one), reason, is_in_doubt);
                          refused.add(std::move(one), reason, is_in_doubt);
                        });
  refused.answer(*this);
}

bool mail::is_held() const {
  return std::ranges::any_of(head.holds,
                             [this](const auto& x) { return x.second > context_.now.wall_ns; });
}

result<void> mail::pass_holds() {
  has_news_for_relay_ = true;
  if (is_held())
    return error{errc::machine_busy, "a backup holds the group's messages"};
  head.holds.clear();
  return {};
}

bool mail::change_hold(const messaging::hold& x) {
  using messaging::hold_action;
  constexpr size_t holds_max = 16;
  constexpr uint64_t milliseconds_max = 3'600'000;
  if (context_.is_self_persisting()) // It has no messages to hold.
    return true;
  has_news_for_relay_ = true;
  auto& holds = head.holds;
  const auto now_ns = context_.now.wall_ns;
  if (x.action == hold_action::end)
    return holds.erase(x.id) != 0;
  if (x.action == hold_action::begin)
    std::erase_if(holds, [&](const auto& other) { return other.second <= now_ns; });
  if (!holds.contains(x.id) && (x.action != hold_action::begin || holds.size() >= holds_max))
    return false;
  holds[x.id] =
    now_ns + static_cast<int64_t>(std::min(x.milliseconds, milliseconds_max)) * 1'000'000;
  return true;
}

} // namespace caucus::modules
