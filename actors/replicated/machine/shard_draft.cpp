#include "actors/replicated/machine/shard_draft.hpp"

#include "actors/call/envelope.hpp"
#include "actors/modules/comparison/trace.hpp"
#include "actors/replicated/machine/shard_snapshot.hpp"

#include <cstdlib>

// An outcome has a byte of flags, the reply's error code, the values that the flags announce, the
// reply, and then the writes (docs/internals/typed-values.md).

namespace caucus {

namespace {

constexpr unsigned has_due_time_flag = 1;
constexpr unsigned changes_over_flag = 2; ///< The fingerprint and the salt follow.

machine_listener listener_of_draft(const machine_listener& of_replica) {
  return {.services = of_replica.services,
          .version = of_replica.version,
          .on_warning = of_replica.on_warning};
}

template <class Number>
Number take_fixed(std::string_view& outcome) {
  const auto number = messaging::decode<Number>(outcome.substr(0, sizeof(Number)));
  outcome.remove_prefix(sizeof(Number));
  return number;
}

} // namespace

shard_draft::shard_draft(const machine_parts& committed)
  : parts_{committed.context.program, listener_of_draft(committed.context.listener),
           committed.context.group, &committed.context} {
  copy_shard_heads(committed, parts_);
  if (committed.context.salt == 0)
    fingerprint_ = fingerprint_of_shard(committed);
}

apply_result shard_draft::execute(std::string_view command,
                                  std::span<const std::string_view> deferrals) {
  // A sender's calls for one actor keep their order.
  if (const auto call = deferrals.empty() ? std::nullopt : call_envelope::parse(command))
    for (const auto reason : deferrals)
      if (reason.starts_with(parts_.context.deferral_of(call->actor.value_or(""), "").what))
        return error{errc::call_deferred, std::string{reason}};
  return parts_.execute(command);
}

shard_draft::outcome shard_draft::run(const apply_context& now, const shared_bytes& command,
                                      std::span<const std::string_view> deferrals) {
  auto& context = parts_.context;
  auto& writes = context.draft->writes();
  context.draft->begin_command(now.index.value());
  context.now = now;
  if (fingerprint_)
    context.salt = context.draw_random() | 1;
  const auto reply = execute(command.view(), deferrals);
  parts_.all.copies().write_heads(writes);

  const auto due_ns = std::exchange(context.announced_ns, messaging::never_ns);
  const bool has_due_time = due_ns != messaging::never_ns;
  if (outcome_.capacity() > 4 * (writes.bytes().size() + 1024))
    outcome_ = std::string{};
  outcome_.assign({static_cast<char>((has_due_time ? has_due_time_flag : 0)
                                     | (fingerprint_ ? changes_over_flag : 0)),
                   static_cast<char>(reply ? errc::none : reply.reason().code)});
  if (has_due_time)
    outcome_ += messaging::encode(due_ns);
  if (const auto fingerprint = std::exchange(fingerprint_, std::nullopt))
    outcome_ += messaging::encode(*fingerprint, context.salt);
  const auto text = reply ? reply->view() : std::string_view{reply.reason().what};
  records::append_bytes(outcome_, text);
  const auto text_offset = outcome_.size() - text.size();
  outcome_ += writes.bytes();
  const bool is_deferred = !reply && reply.reason().code == errc::call_deferred;
  return {outcome_, std::string_view{outcome_}.substr(text_offset, is_deferred ? text.size() : 0)};
}

outcomes::outcome_machine::copied copy_outcome(machine_parts& parts, std::string_view outcome) {
  auto& context = parts.context;
  const unsigned flags = take_fixed<uint8_t>(outcome);
  const errc code{take_fixed<uint8_t>(outcome)};
  const auto due_ns =
    (flags & has_due_time_flag) != 0 ? take_fixed<int64_t>(outcome) : messaging::never_ns;
  std::string_view difference;
  const bool changes_over = (flags & changes_over_flag) != 0;
  if (changes_over) {
    // A replay is checked against this replica's own past, because the leader may be gone for good.
    if (take_fixed<uint64_t>(outcome) != fingerprint_of_shard(parts) && !context.now.is_replay)
      difference =
        "its records had other bytes than the leader's when the shard began to log outcomes";
    context.salt = take_fixed<uint64_t>(outcome);
  }
  const auto text = records::take_bytes(outcome);
  if (!text)
    throw std::runtime_error{"an outcome doesn't decode"};
  if (!records::copy_writes(outcome, context.table, parts.all.copies()))
    difference = "a record has other bytes than the one that the leader has changed";
  context.announce(due_ns);
  parts.trace->value = {.hash = context.table.digest()};
  const bool has_run_handlers = std::exchange(context.depends_on_program, true);
  return {code == errc::none ? apply_result{shared_bytes::copy_of(*text)}
                             : error{code, std::string{*text}},
          difference, changes_over && has_run_handlers};
}

} // namespace caucus
