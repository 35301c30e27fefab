// Another part of effect_runner: it proposes what is due on the machine's agenda. It holds one
// batch at a time, however many timers the group has.

#include "actors/call/own_commands.hpp"
#include "actors/replicated/effects/effect_runner.hpp"

namespace caucus {

void effect_runner::on_news(const machine_news& x) {
  if (!is_leading_)
    return;
  if (!x.warning.empty())
    how_.node->log().warning("group=" + how_.name + " " + x.warning);
  if (has_caught_up_)
    plan_agenda(x.due_ns);
}

void effect_runner::plan_agenda(int64_t due_ns) {
  agenda_due_ns_ = std::min(agenda_due_ns_, due_ns);
  if (is_working_on_agenda_ || agenda_due_ns_ == messaging::never_ns)
    return;
  timers_.cancel(agenda_timer);
  timers_.add(agenda_timer, effect_timers::time{agenda_due_ns_});
  wait_for_timers();
}

void effect_runner::read_agenda() {
  is_working_on_agenda_ = true;
  agenda_due_ns_ = messaging::never_ns;
  // A stale read doesn't wake the group, and the machine announces whatever comes later.
  const auto& options = how_.node->options;
  const agenda_query asked{log_time().count(), agenda_batch_size_, term_,
                           options.proposal_bytes_max,
                           static_cast<int64_t>(options.idempotency_key_timeout_ms) * 1'000'000};
  request(how_.group, caf::infinite,
          query{.how = freshness::stale, .payload = encode_own(commands::agenda, asked)})
    .then(
      [this, reign = reign_](const outcome& answer) {
        if (reign != reign_)
          return;
        if (answer.kind != outcome_kind::committed)
          return retry_agenda();
        propose_agenda(messaging::decode<agenda>(answer.reply.view()));
      },
      [](const caf::error&) {}); // The group is gone, and this actor soon.
}

void effect_runner::propose_agenda(const agenda& due) {
  keeps_dead_letters_ = due.has_layout;
  if (due.commands.empty()) {
    is_working_on_agenda_ = false;
    return plan_agenda(due.next_ns);
  }
  command_batch batch;
  for (const auto& bytes : due.commands)
    batch.commands.push_back({.payload = shared_bytes::copy_of(bytes)});
  request(how_.group, caf::infinite, std::move(batch))
    .then(
      [this, reign = reign_](const std::vector<outcome>& answers) {
        if (reign != reign_)
          return;
        // A group refuses a whole batch if it has no room for it.
        const bool is_committed = answers.back().kind == outcome_kind::committed;
        agenda_batch_size_ = std::clamp<size_t>(
          is_committed ? agenda_batch_size_ + 1 + agenda_batch_size_ / 16 : answers.size() / 2, 1,
          agenda_query::commands_limit);
        is_committed ? read_agenda() : retry_agenda();
      },
      [](const caf::error&) {});
}

void effect_runner::retry_agenda() {
  again_.emplace_back([this] { read_agenda(); });
  arm_timer();
}

} // namespace caucus
