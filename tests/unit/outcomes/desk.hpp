#pragma once

#include "caucus/actor.hpp"
#include "caucus/effects.hpp"

#include <map>

namespace outcomes_test {

enum class chore : uint8_t {
  // These set timers.
  remind,
  remind_by_name,
  repeat,
  remind_of_refusal,

  cancel_by_name,
  cancel,
  tell,
  tell_refused,
  tell_nobody,
  ask,
  ask_refused,
  post,
  post_unheard,
  send,
  watch,
  file,
  take_out,
  clear,
  paint,
  scribble,
  vanish,
  refuse,
  fail,
  end
};

/// An actor that uses each feature of a shard.
struct desk {
  /// How often each word was heard, also in runs that were dropped.
  static inline std::map<std::string, int> heard;

  std::string pad;
  int32_t color = 0;
  uint64_t last_id = 0;
  caucus::stored_map<int32_t, std::string> drawers;
  caucus::stored_list<std::string> tray;

  caucus::reply<uint64_t> act(caucus::call& call, chore what, const std::string& other,
                              int32_t number) {
    set_timers(call, what, number);
    send_out(call, what, other);
    change_state(what, number);
    if (what == chore::vanish)
      call.erase();
    if (what == chore::fail)
      throw std::runtime_error{"on request"};
    if (what == chore::refuse)
      return caucus::refusal{"on_request"};
    return call.random() % 1000 + drawers.first(100).size() + tray.first(100).size() + last_id;
  }
  caucus::reply<std::string> hear(const std::string& word) {
    ++heard[word];
    if (word == "refused")
      return caucus::refusal{"on_request"};
    pad += word;
    return std::string{"answer"};
  }
  void hear_error(const std::string& /*why*/) { ++heard["error"]; }
  void hear_failure(const caucus::call_failure& /*why*/) { ++heard["failure"]; }
  void flood(caucus::call& call, int32_t count) {
    for (int32_t i = 0; i < count; ++i)
      call.tell<&desk::count_off>("counter", color++);
  }
  /// A number that is repeated, or out of order, spoils the count for good.
  void count_off(int32_t number) { color = number == color ? color + 1 : -1; }
  [[nodiscard]] int32_t read_color() const { return color; }

  static void define(caucus::kind<desk>& kind) {
    kind.name("desk").field<&desk::pad>("pad").field<&desk::color>("color");
    kind.field<&desk::last_id>("last_id");
    kind.field<&desk::drawers>("drawers").field<&desk::tray>("tray");
    kind.index<&desk::color>("color");
    kind.message<&desk::act>("act");
    kind.message<&desk::hear>("hear");
    kind.message<&desk::hear_error>("hear_error");
    kind.message<&desk::hear_failure>("hear_failure");
    kind.message<&desk::flood>("flood");
    kind.message<&desk::count_off>("count_off");
    kind.message<&desk::read_color>("read_color");
  }

  void set_timers(caucus::call& call, chore what, int32_t number) {
    const std::chrono::milliseconds delay{20 * number};
    auto named = call.timer(std::to_string(number % 2));
    if (what == chore::remind)
      last_id = call.after<&desk::hear>(delay, "timer");
    else if (what == chore::remind_by_name)
      named.after<&desk::hear>(delay, "named timer");
    else if (what == chore::repeat)
      named.every<&desk::hear>(3 * delay, "period");
    else if (what == chore::remind_of_refusal)
      call.after<&desk::hear>(delay, "refused");
    else if (what == chore::cancel_by_name)
      named.cancel();
    else if (what == chore::cancel)
      call.cancel(last_id);
  }
  void send_out(caucus::call& call, chore what, const std::string& other) {
    using caucus::effect;
    if (what == chore::tell || what == chore::tell_refused)
      call.tell<&desk::hear>(other, what == chore::tell ? "message" : "refused");
    else if (what == chore::tell_nobody)
      call.tell<&desk::hear>(caucus::group_address{"nobody"}, "lost");
    else if (what == chore::ask || what == chore::ask_refused)
      call.ask<&desk::hear>(other, std::string{what == chore::ask ? "question" : "refused"})
        .then<&desk::hear>()
        .or_else<&desk::hear_error>();
    else if (what == chore::post)
      call.post("mail", "/").then<&desk::hear>("receipt").or_else<&desk::hear_failure>();
    else if (what == chore::post_unheard)
      call.post("bank", "/");
    else if (what == chore::send || what == chore::watch)
      last_id = call.effects().add_encoded(
        what == chore::send ? effect::kind::send : effect::kind::watch, "elsewhere:1", {},
        {caucus::classes::used_message<&desk::hear>::name_in_handler().signature,
         caucus::classes::encode_arguments<&desk::hear>(nullptr, "gone")});
  }
  void change_state(chore what, int32_t number) {
    const std::string text(static_cast<size_t>(number) * 10, 'x');
    if (what == chore::file) {
      drawers.set(number, text);
      tray.push_back(text);
    } else if (what == chore::take_out && !tray.empty()) {
      drawers.erase(number);
      tray.pop_front();
    } else if (what == chore::clear) {
      drawers.clear();
    } else if (what == chore::paint) {
      color = number;
    } else if (what == chore::scribble) {
      pad.insert(pad.size() / 2, text);
    }
  }
};

} // namespace outcomes_test
