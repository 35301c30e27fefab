#include "actors/replicated/effects/effect_runner.hpp"

#include "actors/modules/common/due_time.hpp"
#include "actors/modules/comparison/commands.hpp"
#include "actors/modules/effects/commands.hpp"
#include "actors/modules/timers/commands.hpp"
#include "caucus/node_connector.hpp"
#include "caucus/outcome_error.hpp"

#include <algorithm>

namespace caucus {

namespace {

constexpr std::chrono::milliseconds retry_pause{50};
/// Until a watched actor out of reach counts as gone.
constexpr std::chrono::seconds watch_patience{1};
/// A connection to a dead actor ends sooner.
constexpr std::chrono::milliseconds dead_within{200};
/// Receivers that nothing waits for are forgotten beyond so many: each lock's holder was one once.
constexpr size_t links_max = 1024;

} // namespace

effect_runner::effect_runner(caf::actor_config& cfg, spelling::run_queue* home, setup how)
  : on_worker{cfg, home}, how_{std::move(how)} {}

runner_actor::behavior_type effect_runner::make_behavior() {
  set_down_handler([this](const caf::down_msg& x) { on_down(x); });
  send(how_.group, caf::actor_cast<leader_listener>(this));
  return {
    [this](const leader_changed& x) { on_leader(x); },
    [this](const effects_changed& x) {
      on_cancelled(x.cancelled);
      x.has_late ? restart() : fetch();
    },
    [this](const machine_news& x) { on_news(x); },
    [this](const state_digest& x) { vote(x); },
    [this](const effect_due& x) {
      if (x.reign != reign_)
        return;
      for (const auto id : timers_.take_due(x.at, log_time()))
        id == agenda_timer ? read_agenda() : tell_due(id);
      wait_for_timers();
    },
    [this](runner_tick) {
      has_timer_ = false;
      for (auto& next : std::exchange(again_, {}))
        next();
      std::vector<std::string> lost;
      for (const auto& [to, link] : links_)
        if (!link.who && !link.is_connecting)
          lost.push_back(to);
      for (const auto& to : lost)
        if (auto& link = links_[to]; link.is_needed())
          reach(to, link);
        else
          links_.erase(to);
      for (auto& [to, link] : links_) // What was refused for now.
        if (link.who)
          send_waiting(to, link);
    },
  };
}

void effect_runner::on_exit() {
  links_.clear();
  again_.clear();
  how_.group = nullptr;
  if (connector_)
    caf::anon_send_exit(std::exchange(connector_, nullptr), caf::exit_reason::user_shutdown);
}

void effect_runner::on_leader(const leader_changed& now) {
  term_ = now.term;
  const bool leads = now.leader == how_.node->options.id.value();
  if (std::exchange(is_leading_, leads) != leads)
    restart();
}

void effect_runner::restart() {
  ++reign_;
  begun_ = 0;
  for (const auto& [to, link] : std::exchange(links_, {}))
    if (link.who)
      demonitor(link.who);
  timers_ = {};
  arrived_.clear();
  again_.clear();
  is_fetching_ = is_telling_ = is_working_on_agenda_ = has_caught_up_ = false;
  agenda_due_ns_ = messaging::never_ns;
  fetch();
}

void effect_runner::on_cancelled(const std::vector<uint64_t>& ids) {
  for (const auto id : ids) {
    if (id != agenda_timer)
      timers_.cancel(id);
    for (auto& [to, link] : links_) {
      link.watchers.erase(id);
      std::erase_if(link.waiting, [id](const effect& x) { return x.id == id; });
    }
  }
}

void effect_runner::fetch() {
  has_more_ = true;
  if (!is_leading_ || is_fetching_)
    return;
  is_fetching_ = true;
  has_more_ = false;
  // Linearizable: after an election the machine may still be busy with the past.
  request(how_.group, caf::infinite, query{.payload = encode_own(commands::effects_after, begun_)})
    .then(
      [this, reign = reign_](const outcome& told) {
        if (reign != reign_)
          return;
        is_fetching_ = false;
        if (told.kind != outcome_kind::committed) {
          again_.emplace_back([this] { fetch(); });
          arm_timer();
          return;
        }
        if (!std::exchange(has_caught_up_, true))
          read_agenda();
        auto found = messaging::decode<std::vector<effect>>(told.reply.view());
        for (auto& x : found)
          begin(std::move(x));
        if (has_more_ || !found.empty())
          fetch();
      },
      [](const caf::error&) {}); // The group is gone, and this actor soon.
}

/// Whoever has a name in the registry may be another one by the next message.
void effect_runner::forget_idle(const std::string& next) {
  std::erase_if(links_, [&](const auto& x) {
    const auto& [to, link] = x;
    const bool goes = !link.is_needed() && !link.is_connecting
                      && (links_.size() > links_max || (to == next && !parse_endpoint(to)));
    if (goes && link.who)
      demonitor(link.who);
    return goes;
  });
}

void effect_runner::begin(effect x) {
  begun_ = x.id;
  if (x.kind == effect::kind::after) {
    timers_.add(x.id, effect_timers::time{due_ns_of(x)});
    wait_for_timers();
    return;
  }
  const auto to = x.to;
  forget_idle(to);
  auto& link = links_[to];
  if (x.kind == effect::kind::watch)
    link.watchers.emplace(x.id, std::move(x.who));
  else
    link.waiting.push_back(std::move(x));
  reach(to, link);
}

void effect_runner::wait_for_timers() {
  const auto now = log_time();
  if (const auto at = timers_.next_wake(now))
    delayed_send(this, std::max(*at - now, effect_timers::time{0}), effect_due{*at, reign_});
}

void effect_runner::reach(const std::string& to, receiver_link& link) {
  if (link.who) {
    compare_watched(to, link);
    send_waiting(to, link);
    return;
  }
  if (link.is_connecting)
    return;
  const auto address = parse_endpoint(to);
  if (!address) { // A name.
    const auto known = spelling::registered(system(), to);
    known ? on_connected(to, known) : on_lost(to);
    return;
  }
  if (!connector_)
    connector_ = how_.node->environment->spawn_connector(system());
  if (!connector_) {
    if (!std::exchange(is_blind_, true))
      how_.node->log().error("group=" + how_.name + " event=effect_impossible to=" + to
                             + " action=\"load caf::io::middleman in the program's "
                               "configuration\"");
    on_lost(to);
    return;
  }
  link.is_connecting = true;
  request(connector_, caf::infinite, connect_to{*address})
    .then(
      [this, to, reign = reign_](const caf::strong_actor_ptr& who) {
        if (reign == reign_)
          on_connected(to, who);
      },
      [this, to, reign = reign_](const caf::error&) {
        if (reign == reign_)
          on_lost(to);
      });
}

void effect_runner::on_connected(const std::string& to, const caf::strong_actor_ptr& who) {
  const auto found = links_.find(to);
  if (found == links_.end())
    return;
  auto& link = found->second;
  link.is_connecting = false;
  link.who = caf::actor_cast<caf::actor>(who);
  link.asked = 0;
  link.connected_at = clock().now();
  monitor(link.who);
  compare_watched(to, link);
  send_waiting(to, link);
}

void effect_runner::compare_watched(const std::string& to, receiver_link& link) {
  const auto found = to_string(link.who.address());
  for (auto next = link.watchers.begin(); next != link.watchers.end();) {
    auto& [id, meant] = *next;
    if (meant.empty()) {
      meant = found;
      if (parse_endpoint(to)) // A name means whom the leader's own process has under it.
        propose(encode_own(commands::found, found_actor{id, found}), [] {});
    }
    if (meant == found) {
      ++next;
    } else {
      tell_due(id);
      next = link.watchers.erase(next);
    }
  }
}

void effect_runner::tell_gone(receiver_link& link) {
  for (const auto& [id, meant] : std::exchange(link.watchers, {}))
    tell_due(id);
}

void effect_runner::on_lost(const std::string& to) {
  const auto found = links_.find(to);
  if (found == links_.end())
    return;
  auto& link = found->second;
  link.is_connecting = false;
  if (!link.lost_since)
    link.lost_since = clock().now();
  give_up(to, link);
  arm_timer();
}

void effect_runner::on_down(const caf::down_msg& x) {
  for (auto& [to, link] : links_)
    if (link.who && link.who.address() == x.source) {
      link.who = nullptr;
      link.asked = 0;
      // An actor that has ended stays so; behind a lost connection it may live.
      if (x.reason != caf::exit_reason::remote_link_unreachable)
        tell_gone(link);
      // A dead one may be found under its name again and again.
      const auto now = clock().now();
      if (!link.lost_since || now - link.connected_at > dead_within)
        link.lost_since = now;
      give_up(to, link);
      arm_timer();
    }
}

void effect_runner::send_waiting(const std::string& to, receiver_link& link) {
  if (link.asked != 0 || link.waiting.empty())
    return;
  const auto& next = link.waiting.front();
  const auto id = link.asked = next.id;
  const auto read = handlers::find_outgoing(next.message);
  caf::message message;
  if (read == nullptr || read(next.arguments, message)) {
    how_.node->log().error("group=" + how_.name + " event=effect_dropped id=" + std::to_string(id)
                           + " reason=\"this program can't send " + next.message + "\"");
    on_answer(to, id, true, "this program can't send the message");
    return;
  }
  request(link.who, caf::infinite, std::move(message))
    .then(
      [this, to, id, reign = reign_] {
        if (reign == reign_)
          on_answer(to, id, true);
      },
      [this, to, id, reign = reign_, name = next.message](const caf::error& x) {
        if (reign == reign_ && x != caf::sec::request_receiver_down)
          on_error(to, id, name, x);
      });
}

void effect_runner::on_error(const std::string& to, uint64_t id, const std::string& message,
                             const caf::error& x) {
  if (x == caf::sec::unexpected_message) {
    how_.node->log().warning("group=" + how_.name + " event=effect_not_understood to=" + to
                             + " message=\"" + message + "\"");
    on_answer(to, id, true, "the receiver has no handler for the message");
  } else if (is_refused_for_now(x)) {
    on_answer(to, id, is_stuck(to, x), "the receiver has been busy for too long");
  } else { // The receiver's own error is an answer, and so is a value, which nobody here expects.
    on_answer(to, id, true, is_not_executed(x) ? "the receiver has refused the message" : nullptr);
  }
}

bool effect_runner::is_stuck(const std::string& to, const caf::error& x) {
  const auto found = links_.find(to);
  const std::chrono::milliseconds patience{how_.node->options.proposal_timeout_ms};
  if (!is_not_executed(x) || static_cast<errc>(x.code()) != errc::machine_busy
      || found == links_.end() || !found->second.is_busy_for(patience, clock().now()))
    return false;
  how_.node->log().warning("group=" + how_.name + " event=effect_dropped to=" + to
                           + " reason=\"the receiver has been busy for too long\"");
  return true;
}

void effect_runner::on_answer(const std::string& to, uint64_t id, bool is_done,
                              const char* failure) {
  const auto found = links_.find(to);
  if (found == links_.end() || found->second.asked != id)
    return;
  auto& link = found->second;
  link.asked = 0;
  if (!is_done) {
    arm_timer();
    return;
  }
  if (!link.waiting.empty() && link.waiting.front().id == id) // Else it was taken back meanwhile.
    link.waiting.pop_front();
  link.lost_since.reset();
  link.busy_since.reset();
  arrived_.emplace_back(id, failure);
  tell_arrived();
  if (link.who)
    send_waiting(to, link);
}

void effect_runner::give_up(const std::string& to, receiver_link& link) {
  const auto lost_for = clock().now() - *link.lost_since;
  if (lost_for >= watch_patience && !(is_blind_ && parse_endpoint(to)))
    tell_gone(link);
  if (link.waiting.empty()
      || lost_for < std::chrono::milliseconds{how_.node->options.proposal_timeout_ms})
    return;
  how_.node->log().warning("group=" + how_.name + " event=effects_dropped to=" + to
                           + " count=" + std::to_string(link.waiting.size())
                           + " reason=\"it can't be reached\"");
  for (const auto& x : std::exchange(link.waiting, {}))
    arrived_.emplace_back(x.id, "the receiver can't be reached");
  tell_arrived();
}

void effect_runner::vote(const state_digest& own) {
  request(how_.group, caf::infinite, members_request{})
    .then(
      [this, own](const group_members& x) {
        uint64_t voters = 0;
        bool is_voter = false;
        for (const auto& one : x.members)
          if (one.role == "voter") {
            ++voters;
            is_voter = is_voter || one.node == x.node;
          }
        if (is_voter)
          propose(encode_own(commands::compare,
                             digest_vote{own.index, own.digest, x.node, voters, own.format}),
                  [] {});
      },
      [](const caf::error&) {}); // The next comparison will do.
}

void effect_runner::tell_arrived() {
  if (is_telling_ || arrived_.empty())
    return;
  is_telling_ = true;
  // As many as fit into a command; twice their size is room enough for what is around them.
  const auto fit =
    std::max<size_t>(how_.node->options.proposal_bytes_max / (2 * sizeof(uint64_t)), 1);
  const auto* failure = arrived_.front().second;
  std::vector<uint64_t> ids;
  while (ids.size() < std::min(arrived_.size(), fit) && arrived_[ids.size()].second == failure)
    ids.push_back(arrived_[ids.size()].first);
  arrived_.erase(arrived_.begin(), arrived_.begin() + std::ssize(ids));
  auto entry = failure != nullptr && keeps_dead_letters_
                 ? encode_own(commands::abandon, abandoned_effects{ids, failure})
                 : encode_own(commands::arrived, ids);
  propose(std::move(entry), [this] {
    is_telling_ = false;
    tell_arrived();
  });
}

void effect_runner::tell_due(uint64_t id) {
  propose(encode_own(commands::due, uint64_t{id}), [] {});
}

void effect_runner::propose(shared_bytes what, std::function<void()> then) {
  request(how_.group, caf::infinite, command{.payload = what})
    .then(
      [this, what, then, reign = reign_](const outcome& told) {
        if (reign != reign_)
          return;
        if (told.kind == outcome_kind::committed) {
          then();
          return;
        }
        again_.emplace_back([this, what, then] { propose(what, then); });
        arm_timer();
      },
      [](const caf::error&) {}); // The group is gone, and this actor soon.
}

void effect_runner::arm_timer() {
  if (!std::exchange(has_timer_, true))
    delayed_send(this, retry_pause, runner_tick{});
}

} // namespace caucus
