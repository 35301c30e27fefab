#include "actors/replicated/handles/replicated_client.hpp"

#include "actors/call/own_commands.hpp"
#include "actors/interfaces/error_words.hpp"
#include "actors/replicated/machine/actor_machine.hpp"
#include "caucus/outcome_error.hpp"

#include <algorithm>
#include <map>

namespace caucus {

namespace {

/// Each has a window of its own; a sender is always in the same one.
constexpr size_t lanes = 4;
constexpr std::chrono::milliseconds timer_period{10};
/// While nothing has to be sent again. A program may have a busy client for each of many shards.
constexpr std::chrono::milliseconds slow_timer_period{100};
/// Refused for now: an election is on, or a limit reached.
constexpr std::chrono::milliseconds retry_after{10};
/// As many sessions are open as there may be: that takes its time.
constexpr std::chrono::milliseconds room_after{250};
/// The group answers by its own deadline, but for what a machine was given that never ends.
constexpr std::chrono::seconds answer_margin{5};
/// Of one message to the group: it takes its room at once.
constexpr uint64_t batch_bytes_max = uint64_t{1} << 20;

/// The node has stopped, or the group was closed or deleted.
bool is_over(errc refusal) { return refusal == errc::stopping || refusal == errc::no_such_group; }

outcome to_outcome(session_queue::answer&& x) {
  using kind = enum session_queue::answer::kind;
  return {.kind = x.kind == kind::ok         ? outcome_kind::committed
                  : x.kind == kind::rejected ? outcome_kind::not_executed
                                             : outcome_kind::unknown,
          .reason = x.code,
          .index = x.index,
          .term = x.term,
          .detail = std::move(x.reason),
          .reply = std::move(x.value)};
}

} // namespace

replicated_client::answering::answering(replicated_client& who)
  : who_{who},
    is_first_{!who.wakes_ && (who.home() != nullptr || who.how_.is_remote)
              && !(who.how_.guest_home && worker::answered() != nullptr)} {
  if (is_first_)
    who_.wakes_.emplace(who_.system());
}

replicated_client::answering::~answering() {
  if (is_first_)
    who_.wakes_.reset();
}

replicated_client::replicated_client(caf::actor_config& cfg, spelling::run_queue* home, setup how)
  : on_worker{cfg, home}, how_{std::move(how)} {
  for (size_t i = 0; i < lanes; ++i)
    lanes_.push_back({session_queue{encode_nothing(), retry_after, !how_.is_remote}});
}

client_actor::behavior_type replicated_client::make_behavior() {
  if (how_.is_remote)
    link_to(how_.group.address());
  return {
    [this](typed_request& x) {
      take(x, clock().now() + how_.patience);
      if (!is_flushing_ && mailbox().empty())
        flush();
      else if (!std::exchange(is_flushing_, true)) // Behind all that is in the mailbox by now.
        send(this, client_flush{});
    },
    [this](client_flush) {
      is_flushing_ = false;
      flush();
    },
    [this](client_tick tick) {
      (tick.is_slow ? has_slow_timer_ : has_timer_) = false;
      const auto now = clock().now();
      for (auto& x : lanes_)
        x.queue.expire(now, how_.gate.obstacle_or(x.obstacle));
      expire_questions(now);
      flush();
    },
    [this](client_finish) {
      if (std::exchange(is_finishing_, true)) { // The second time it has had its patience.
        quit(caf::exit_reason::user_shutdown);
        return;
      }
      delayed_send(this, how_.patience, client_finish{});
      flush();
    },
  };
}

void replicated_client::on_exit() {
  const auto told = failed_outcome(errc::stopping, "the node is stopping; ask another one");
  give_up(told);
  for (auto& x : questions_)
    x.what.who->answer(told);
  lanes_.clear(); // What is under way is unknown: so hear callers that are dropped.
  questions_.clear();
  if (!how_.is_remote) // That one ends by our link, and nobody else may hold it until then.
    how_.group = nullptr;
}

void replicated_client::learn() {
  is_learning_ = true;
  request(caf::actor_cast<caf::actor>(how_.group), caf::infinite, handlers_request{})
    .then(
      [this](handler_kinds& told) {
        kinds_ = std::move(told);
        is_learning_ = false;
        for (auto& early : std::exchange(questions_, {}))
          take(early.what, early.deadline, true);
        flush();
      },
      [this](const caf::error& why) {
        is_learning_ = false;
        obstacle_ = {errc::no_leader, is_not_executed(why) ? words_of(why) : render(system(), why)};
        if (is_not_executed(why) && is_final(static_cast<errc>(why.code())))
          for (auto& x : std::exchange(questions_, {}))
            x.what.who->answer(failed_outcome(static_cast<errc>(why.code()), words_of(why)));
        arm_timer();
      });
}

bool replicated_client::is_final(errc refusal) const {
  return is_over(refusal) || (refusal == errc::not_member && !how_.is_remote);
}

bool replicated_client::is_command(const handler_row& row) const {
  if (!kinds_ || row.id == 0)
    return row.is_command;
  return std::find(kinds_->commands.begin(), kinds_->commands.end(), row.id)
         != kinds_->commands.end();
}

bool replicated_client::is_unknown_there(const handler_row& row) const {
  // Id 0 is a request of Caucus itself.
  return kinds_ && row.id != 0 && !is_command(row)
         && std::ranges::find(kinds_->queries, row.id) == kinds_->queries.end();
}

void replicated_client::take(typed_request& x, clock_time deadline, bool has_learnt) {
  if (is_unknown_there(*x.row)) {
    if (has_learnt)
      return x.who->answer(failed_outcome(
        errc::invalid_proposal, "the node's program has no handler for " + x.row->name
                                  + "; a new message works once all nodes run the new program"));
    kinds_.reset(); // The node may have been upgraded since.
  }
  if (how_.is_remote && !kinds_) {
    questions_.push_back({std::move(x), 0, deadline, clock_time::max()});
    return;
  }
  if (kinds_ && x.bytes.size() > kinds_->request_bytes_max) {
    x.who->answer(failed_outcome(errc::proposal_too_large,
                                 x.row->name + " has " + std::to_string(x.bytes.size())
                                   + " bytes, more than the nodes' proposal-bytes-max "
                                   + std::to_string(kinds_->request_bytes_max)));
    return;
  }
  auto& of = lane_of(x);
  if (!is_command(*x.row)) {
    const auto after = x.terms.how == consistency::local ? 0 : of.asked;
    questions_.push_back({std::move(x), after, deadline});
    return;
  }
  const auto number = ++of.asked;
  of.queue.add({std::move(x.bytes), deadline,
                [this, &of, number, who = std::move(x.who)](session_queue::answer told) {
                  of.answered.add(number);
                  of.seen = std::max(of.seen, told.index);
                  who->answer(to_outcome(std::move(told)), waker());
                }});
}

void replicated_client::flush() {
  const auto now = clock().now();
  if (how_.is_remote && !kinds_ && !is_learning_ && !questions_.empty())
    learn();
  std::vector<sent_command> sendable; // Each lane's in its order.
  const auto has_commands = [](const lane& x) { return !x.queue.is_empty(); };
  const bool is_held =
    !how_.gate.is_open() && std::ranges::any_of(lanes_, has_commands) && how_.gate.holds_commands();
  if (is_held)
    expect_retries();
  for (auto& x : lanes_) {
    if (x.queue.needs_session() && !x.is_opening && x.open_at <= now)
      open(x);
    if (is_held)
      continue;
    for (auto& one : x.queue.take_sendable(now, 0))
      sendable.push_back({&x, std::move(one)});
  }
  send_commands(std::move(sendable));
  send_questions(now);
  arm_timer();
  if (is_finishing_ && is_idle())
    quit(caf::exit_reason::user_shutdown);
}

bool replicated_client::follows_command(const question& x) {
  const auto& of = lane_of(x.what);
  // All requests have the same patience, so their deadlines are in their order.
  return of.answered.upto() < x.after
         && (!of.queue.has_waiting_calls() || of.queue.has_call_before(x.what.bytes, x.deadline));
}

void replicated_client::send_questions(clock_time now) {
  std::map<std::pair<freshness, uint64_t>, std::vector<question>> due;
  auto kept = questions_.begin();
  for (auto& next : questions_) {
    const auto& obstacle =
      how_.gate.obstacle_or(next.ask_at == clock_time::max() ? obstacle_ : next.obstacle);
    if (next.deadline <= now)
      next.what.who->answer(failed_outcome(obstacle.code, obstacle.what));
    else if (next.ask_at <= now && !follows_command(next)
             && !how_.gate.holds_query(next.what.bytes))
      due[terms_of(next)].push_back(std::move(next));
    else if (auto& place = *kept++; &place != &next)
      place = std::move(next);
  }
  questions_.erase(kept, questions_.end());
  for (auto& [terms, all] : due)
    for (auto next = all.begin(); next != all.end();) {
      const auto end =
        next
        + std::min(std::distance(next, all.end()), static_cast<std::ptrdiff_t>(limit_.commands()));
      ask({std::make_move_iterator(next), std::make_move_iterator(end)},
          {.how = terms.first, .at_least = terms.second, .payloads = {}});
      next = end;
    }
}

void replicated_client::give_up(const outcome& told) {
  for (auto& x : lanes_)
    x.queue.abandon({told.reason, told.detail});
}

void replicated_client::open(lane& of) {
  of.is_opening = true;
  request(how_.group, caf::infinite, open_session{})
    .then([this, &of](const outcome& told) { on_opened(of, told); },
          [this, &of](const caf::error&) {
            of.is_opening = false;
            of.open_at = clock().now() + retry_after;
            of.obstacle = {errc::stopping, "the group doesn't answer"};
            expect_retries();
          });
}

void replicated_client::on_opened(lane& of, const outcome& told) {
  of.is_opening = false;
  expect_retries();
  const bool is_full = told.reason == errc::sessions_exhausted;
  of.open_at = clock().now() + (is_full ? room_after : retry_after);
  if (told.kind == outcome_kind::committed) {
    of.queue.opened(told.session);
    of.obstacle = not_reached();
  } else if (told.reason == errc::stopping) {
    give_up(told);
  } else if (is_final(told.reason)) { // None of them was sent.
    of.queue.expire(clock_time::max(), {told.reason, told.detail});
  } else {
    of.obstacle = {told.reason, told.detail};
  }
  flush();
}

void replicated_client::send_commands(std::vector<sent_command> sendable) {
  auto next = sendable.begin();
  while (next != sendable.end()) {
    command_batch batch;
    batch.commands.reserve(
      std::min<size_t>(static_cast<size_t>(sendable.end() - next), limit_.commands()));
    const auto first = next;
    for (uint64_t bytes = 0; next != sendable.end() && bytes < batch_bytes_max
                             && batch.commands.size() < limit_.commands();
         ++next) {
      bytes += next->what.body.payload.size();
      auto payload =
        std::exchange(next->what.body.payload, {}); // The answer needs the number only.
      batch.commands.emplace_back(next->what.body).payload = std::move(payload);
    }
    how_.gate.convert(batch.commands);
    const auto sent = std::make_shared<const std::vector<sent_command>>(
      std::make_move_iterator(first), std::make_move_iterator(next));
    request(how_.group, caf::infinite, std::move(batch))
      .then(
        [this, sent](const std::vector<outcome>& told) {
          const answering all{*this};
          limit_.on_answers(told);
          const auto now = clock().now();
          for (size_t i = 0; i < told.size() && i < sent->size(); ++i)
            (*sent)[i].of->queue.on_outcome((*sent)[i].what, told[i], now);
          if (std::ranges::any_of(told, [](const outcome& x) { return x.reason != errc::none; }))
            expect_retries();
          if (!told.empty() && is_over(told.back().reason))
            give_up(told.back());
          flush();
        },
        [this, sent](const caf::error&) {
          for (const auto& one : *sent)
            one.of->queue.on_silence(one.what);
          expect_retries();
          flush();
        });
  }
}

std::pair<freshness, uint64_t> replicated_client::terms_of(const question& x) const {
  if (x.floor != 0)
    return {freshness::stale, x.floor};
  const auto seen = lanes_[x.what.sender % lanes_.size()].seen;
  const auto& terms = x.what.terms;
  switch (terms.how) {
    case consistency::linearizable: break;
    case consistency::lease: return {freshness::lease, 0};
    case consistency::local: return {freshness::stale, 0};
    case consistency::session: return {freshness::stale, seen};
    case consistency::bounded:
      if (confirmed_.index > 0 && age_clock() - confirmed_.asked_at <= terms.max_age)
        return {freshness::stale, std::max(confirmed_.index, seen)};
      break;
  }
  return {freshness::linearizable, 0};
}

void replicated_client::ask(std::vector<question> all, query_batch asked) {
  const auto now = clock().now();
  auto deadline = clock_time::min(); // The latest: who has no time left must not hurry the others.
  asked.payloads.reserve(all.size());
  for (const auto& x : all) {
    deadline = std::max(deadline, x.deadline);
    asked.payloads.push_back(x.what.bytes);
  }
  const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(deadline - now);
  asked.timeout_ms = static_cast<uint64_t>(std::max<int64_t>(left.count(), 1));
  const bool is_confirmed = asked.how != freshness::stale;
  const auto shared = std::make_shared<std::vector<question>>(std::move(all));
  under_way_.emplace_back(now, shared);
  const auto asked_at = age_clock(); // Before the request, so that no age is underestimated.
  request(how_.group, caf::infinite, std::move(asked))
    .then(
      [this, shared, is_confirmed, asked_at](std::vector<outcome>& told) {
        const auto& last = told.back();
        if (is_confirmed && last.kind == outcome_kind::committed && asked_at > confirmed_.asked_at)
          confirmed_ = {told.front().index, asked_at};
        on_answers(*shared, told);
      },
      [this, shared](const caf::error&) {
        for (auto& x : *shared)
          ask_again(std::move(x), {errc::stopping, "the group doesn't answer"});
      });
}

void replicated_client::on_answers(std::vector<question>& asked, std::vector<outcome>& told) {
  const answering now{*this};
  limit_.on_answers(told);
  for (size_t i = 0; i < asked.size() && i < told.size(); ++i) {
    if (is_deferral(told[i]) && asked[i].floor == 0)
      asked[i].floor = told[i].index;
    if (told[i].kind == outcome_kind::committed || told[i].reason == errc::rejected_by_machine
        || told[i].reason == errc::reply_lost || is_final(told[i].reason))
      asked[i].what.who->answer(std::move(told[i]), waker());
    else
      ask_again(std::move(asked[i]), {told[i].reason, told[i].detail});
  }
}

void replicated_client::expire_questions(clock_time now) {
  for (; !under_way_.empty(); under_way_.pop_front()) {
    const auto& [asked_at, questions] = under_way_.front();
    const auto asked = questions.lock();
    if (asked && now - asked_at < how_.patience + answer_margin)
      return;
    if (asked)
      for (auto& x : *asked)
        x.what.who->answer(failed_outcome(errc::timeout));
  }
}

void replicated_client::ask_again(question x, error why) {
  // During an election its thread has better things to do.
  x.ask_at = clock().now() + (why.code == errc::no_leader ? 5 * retry_after : retry_after);
  x.obstacle = std::move(why);
  questions_.push_back(std::move(x));
  arm_timer();
}

std::chrono::nanoseconds replicated_client::age_clock() const {
  return how_.boot_clock_ns ? std::chrono::nanoseconds{how_.boot_clock_ns()}
                            : std::chrono::nanoseconds{clock().now().time_since_epoch()};
}

bool replicated_client::is_idle() const {
  return questions_.empty() && under_way_.empty()
         && std::all_of(lanes_.begin(), lanes_.end(),
                        [](const lane& x) { return x.queue.is_empty(); });
}

void replicated_client::expect_retries() {
  retries_until_ = clock().now() + 2 * room_after;
  arm_timer();
}

void replicated_client::arm_timer() {
  if (has_timer_ || is_idle())
    return;
  if (!questions_.empty() || clock().now() < retries_until_
      || how_.patience < 50 * slow_timer_period) {
    has_timer_ = true;
    delayed_send(this, timer_period, client_tick{});
  } else if (!std::exchange(has_slow_timer_, true)) {
    delayed_send(this, slow_timer_period, client_tick{true});
  }
}

} // namespace caucus
