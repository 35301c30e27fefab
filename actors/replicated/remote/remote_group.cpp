#include "actors/replicated/remote/remote_group.hpp"

#include "actors/interfaces/caller.hpp"
#include "actors/interfaces/error_words.hpp"
#include "actors/replicated/handles/typed_handle.hpp"
#include "caucus/node_connector.hpp"
#include "caucus/outcome_error.hpp"

#include <algorithm>

namespace caucus {

namespace {

constexpr std::chrono::milliseconds pause_min{20};
constexpr std::chrono::milliseconds pause_max{320};
/// A node may be far away, however impatient they are.
constexpr std::chrono::milliseconds greeting_min{1000};
/// However patient those are who ask: a connection that was forgotten is replaced in this time.
constexpr std::chrono::milliseconds silence_limit{2000};

/// The last one tells how the node is now.
outcome& newest(outcome& x) { return x; }
outcome& newest(std::vector<outcome>& x) { return x.back(); }

/// Whether the same node would only say so again.
bool is_for_another_node(errc reason) {
  return reason == errc::stopping || reason == errc::not_member || reason == errc::storage_full;
}

/// One node that stops isn't the group that does: the client is to go on.
void hide_stop(outcome& x) {
  if (x.reason == errc::stopping)
    x.reason = errc::no_leader;
}
void hide_stop(std::vector<outcome>& x) {
  for (auto& one : x)
    hide_stop(one);
}

} // namespace

remote_group::remote_group(caf::actor_config& config, setup how)
  : caf::event_based_actor{config},
    how_{std::move(how)},
    silence_max_{how_.silence_max.count() > 0 ? how_.silence_max
                                              : std::min(how_.patience / 5, silence_limit)} {}

caf::behavior remote_group::make_behavior() {
  set_down_handler([this](const caf::down_msg& x) {
    if (!node_ || x.source != node_.address())
      return;
    if (x.reason == caf::sec::runtime_error) { // Its replica stopped; other nodes' may not have.
      fault_ = "; " + to_string(how_.addresses[next_]) + " said: " + words_of(x.reason);
      stopped_.insert(next_);
    }
    leave("the node is gone");
  });
  search();
  return {
    [this](command_batch& x) -> caf::result<std::vector<outcome>> {
      const auto size = x.commands.size();
      if (!name_sessions(x))
        return std::vector<outcome>(size, failed_outcome(errc::session_expired));
      return pass_on<std::vector<outcome>>(x, size);
    },
    [this](query_batch& x) {
      const auto size = x.payloads.size();
      return pass_on<std::vector<outcome>>(x, size);
    },
    [this](open_session& x) { return pass_on<outcome>(x); },
    [this](handlers_request) -> caf::result<handler_kinds> {
      if (!kinds_)
        return make_response_error(errc::no_leader, obstacle_);
      if (!std::exchange(has_told_kinds_, true))
        return *kinds_;
      ask_for_handlers(make_response_promise());
      return caf::delegated<handler_kinds>{};
    },
    [this](remote_search) { search(); },
    [this](const remote_owner& x) { handle_ = x.handle; },
    [this](remote_look) {
      is_looking_ = false;
      if (!kinds_ || (waiting_.empty() && !is_doubtful()))
        return;
      if (is_doubtful())
        ask_for_leader();
      else if (useless_since_ && clock().now() - *useless_since_ >= silence_max_ / 4)
        ask_for_leader();
      else
        look_again();
    },
  };
}

void remote_group::on_exit() {
  if (kinds_)
    for (const auto& [number, session] : sessions_)
      anon_send(node_, close_session{session});
  send_exit(how_.connector, caf::exit_reason::user_shutdown);
  how_.connector = nullptr;
  node_ = nullptr;
  waiting_.clear();
}

void remote_group::search() {
  const auto& where = how_.addresses[next_];
  if (connections_ == 0) // Else why the last one failed says more.
    obstacle_ = "connecting to " + to_string(where);
  request(how_.connector, caf::infinite, connect_to{where})
    .then([this](const caf::strong_actor_ptr& found) { greet(found); },
          [this](const caf::error& why) { leave(words_of(why)); });
}

void remote_group::greet(const caf::strong_actor_ptr& found) {
  node_ = caf::actor_cast<caf::actor>(found);
  monitor(node_);
  request(node_, std::max(silence_max_, greeting_min), handlers_request{})
    .then(
      [this, connected = connections_](handler_kinds& told) {
        if (connected != connections_)
          return;
        if (auto objection = objection_to(told); objection.empty()) {
          if (told.founding != 0 && std::exchange(founding_, told.founding) != told.founding)
            sessions_.clear();
          kinds_ = std::move(told);
        } else
          leave(objection);
        if (is_doubtful()) // Who only monitors asks nothing that would show it.
          look_again();
      },
      [this, connected = connections_](const caf::error& why) {
        if (connected != connections_)
          return;
        if (is_not_executed(why)) { // It says itself that it has stopped.
          stopped_.insert(next_);
          fault_ = "; " + to_string(how_.addresses[next_]) + " said: " + words_of(why);
          leave("no replicated actor answers there");
        } else if (why == caf::sec::request_timeout) {
          hang_up("no answer comes from there");
        } else {
          leave("no replicated actor answers there: " + words_of(why));
        }
      });
}

void remote_group::ask_for_handlers(caf::response_promise answer) {
  request(node_, std::max(silence_max_, greeting_min), handlers_request{})
    .then([answer](handler_kinds& told) mutable { answer.deliver(std::move(told)); },
          [answer](const caf::error& why) mutable {
            answer.deliver(make_response_error(errc::no_leader, words_of(why)));
          });
}

std::string remote_group::objection_to(const handler_kinds& told) {
  if (generation_ == 0)
    generation_ = told.generation;
  if (told.generation == generation_)
    return caucus::objection_to(told, how_.messages);
  if (told.founding == founding_ && told.generation < generation_)
    return "the node doesn't know the group yet";
  if (how_.follows_name) { // What was sent under the old sessions is `unknown`.
    generation_ = told.generation;
    sessions_.clear();
    return caucus::objection_to(told, how_.messages);
  }
  is_deleted_ = true;
  return "the group was deleted, and another one has its name: connect again to reach that one";
}

bool remote_group::name_sessions(command_batch& x) const {
  return std::all_of(x.commands.begin(), x.commands.end(), [this](command& one) {
    const auto found = sessions_.find(one.session);
    if (found == sessions_.end())
      return false;
    one.session = found->second;
    return true;
  });
}

uint64_t remote_group::keep_session(uint64_t id) {
  sessions_.emplace(++last_session_, id);
  return last_session_;
}

void remote_group::hang_up(const std::string& why) {
  anon_send(how_.connector, disconnect_from{how_.addresses[next_]});
  leave(why);
}

void remote_group::leave(const std::string& why) {
  obstacle_ = to_string(how_.addresses[next_]) + ": " + why + fault_;
  if (node_)
    demonitor(node_);
  node_ = nullptr;
  ++connections_;
  kinds_.reset();
  useless_since_.reset();
  for (auto& [number, asked] : std::exchange(waiting_, {}))
    refuse(asked, {.reason = errc::leadership_lost, .detail = obstacle_});
  useless_.insert(next_);
  if (is_doubtful() && useless_.size() == how_.addresses.size())
    if (const auto handle = caf::actor_cast<caf::strong_actor_ptr>(handle_))
      static_cast<typed_handle*>(handle->get())->tell_stopped(obstacle_);
  next_ = (next_ + 1) % how_.addresses.size();
  if (!is_deleted_)
    delayed_send(this, pause_, remote_search{});
  pause_ = std::clamp(2 * pause_, pause_min, pause_max);
}

/// A query may take long, and so may a machine. Who knows a leader is of use all the same.
void remote_group::ask_for_leader() {
  request(node_, silence_max_ / 2, members_request{})
    .then(
      [this, connected = connections_](const group_members& told) {
        if (connected != connections_)
          return;
        if (told.leader == 0) {
          leave("the node knows no leader");
          return;
        }
        // Whoever was of no use may be since: all are asked again before it counts.
        useless_.clear();
        stopped_.erase(next_);
        if (!waiting_.empty())
          useless_since_ = clock().now();
        if (!waiting_.empty() || is_doubtful())
          look_again();
      },
      [this, connected = connections_](const caf::error&) {
        if (connected == connections_)
          hang_up("the node doesn't answer");
      });
}

void remote_group::refuse(question& x, const outcome& why) {
  if (x.commands == 0)
    x.who.deliver(why);
  else
    x.who.deliver(std::vector<outcome>(x.commands, why));
}

template <class Answer, class Question>
caf::result<Answer> remote_group::pass_on(Question& asked, size_t commands) {
  question waits{make_response_promise(), commands};
  if (!kinds_) {
    refuse(waits, {.kind = outcome_kind::not_executed,
                   .reason = is_deleted_ ? errc::no_such_group : errc::no_leader,
                   .detail = obstacle_});
    return caf::delegated<Answer>{};
  }
  if (!useless_since_)
    useless_since_ = clock().now();
  const auto number = ++last_number_;
  waiting_.emplace(number, std::move(waits));
  request(node_, how_.patience, std::move(asked))
    .then([this, number](Answer& told) { on_answer(number, told); },
          [this, number](const caf::error&) { on_silence(number); });
  look_again();
  return caf::delegated<Answer>{};
}

template <class Answer>
void remote_group::on_answer(uint64_t number, Answer& told) {
  const auto found = waiting_.find(number);
  if (found == waiting_.end())
    return; // Was given up, and has been asked again elsewhere.
  auto who = std::move(found->second.who);
  waiting_.erase(found);
  const auto last = newest(told);
  hide_stop(told);
  if constexpr (std::is_same_v<Answer, outcome>)
    if (told.session != 0)
      told.session = keep_session(told.session);
  who.deliver(std::move(told));
  if (has_reached_machine(last) || is_deferral(last)) {
    pause_ = std::chrono::milliseconds{0};
    fault_.clear();
    stopped_.clear();
    useless_.clear();
    useless_since_.reset();
    if (!waiting_.empty())
      useless_since_ = clock().now();
  } else if (last.reason == errc::sessions_exhausted) { // So would each of the others say.
    useless_since_.reset();
  } else if (is_for_another_node(last.reason)
             || (how_.follows_name && last.reason == errc::no_such_group)
             || (useless_since_ && clock().now() - *useless_since_ > silence_max_)) {
    leave(last.detail.empty() ? std::string{explain(last.reason)} : last.detail);
  }
}

void remote_group::on_silence(uint64_t number) {
  if (const auto found = waiting_.find(number); found != waiting_.end()) {
    refuse(found->second, {.reason = errc::timeout});
    waiting_.erase(found);
  }
}

void remote_group::look_again() {
  if (!std::exchange(is_looking_, true))
    delayed_send(this, silence_max_ / 4, remote_look{});
}

} // namespace caucus
