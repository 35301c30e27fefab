#pragma once

// What a command wants to happen outside: a message to a replicated or an ordinary actor, a command
// of its own later, or one when an actor is gone. A handler that wants any takes `caucus::effects&`
// as its second parameter, where others take the context:
//
//     .command([](orders& x, caucus::effects& out, pay_atom, std::string shop, int64_t cents) {
//       x.paid += cents;
//       out.send(shop, paid_atom_v, out.next_id(), cents);
//     })

#include "caucus/actor_address.hpp"
#include "caucus/context.hpp"
#include "caucus/detail/handler_values.hpp"
#include "caucus/detail/message_choice.hpp"
#include "caucus/detail/timer_delay.hpp"

#include <stdexcept>
#include <vector>

namespace caucus {

/// Something that was asked for and isn't done yet: a part of the replicated state.
struct effect {
  enum class kind : uint8_t {
    send,  ///< `message` to the actor `to`.
    after, ///< `message` as a command of this replicated actor at `due`.
    watch, ///< The same once the actor `to` is gone.
  };

  uint64_t id = 0;
  enum kind kind = kind::send;
  std::string to;
  std::chrono::system_clock::time_point due;
  std::string message;   ///< Its name, as `deposit(int64)`.
  std::string arguments; ///< As `archive_writer` writes them.
  std::string who;       ///< watch: the actor that was found at HOST:PORT, once it was.
};

template <class F>
auto inspect(F& f, effect& x) {
  return spelling::each(f, x.id, x.kind, x.to, x.due, x.message, x.arguments, x.who);
}

namespace handlers {

/// The time at which a timer is due. A time past the clock's end becomes that end, which never
/// comes. A time before 1970 becomes 1970.
constexpr std::chrono::system_clock::time_point due_time(std::chrono::system_clock::time_point now,
                                                         std::chrono::nanoseconds delay) {
  using std::chrono::nanoseconds;
  using clock = std::chrono::system_clock;
  const auto start = std::max<nanoseconds>(now.time_since_epoch(), nanoseconds{0});
  const auto due = start + std::clamp(delay, -start, nanoseconds::max() - start);
  return clock::time_point{std::chrono::duration_cast<clock::duration>(due)};
}

/// Cancels an actor's timer with this name, and gives the name to a new one.
struct timer_naming {
  std::string name;
  uint64_t id = 0;       ///< Of the new timer; 0 if there is none.
  int64_t period_ns = 0; ///< 0: it comes once.
  bool is_daily = false; ///< Its firings stand for days of the calendar.
};

} // namespace handlers

/// Says how the answer to `effects::ask` comes back: as a command of the actor that has asked.
/// Valid until the handler returns.
template <class Result>
class pending_answer {
public:
  pending_answer(std::vector<handlers::addressed_message>& all, size_t position,
                 const type_versions* limits = nullptr)
    : all_{&all}, position_{position}, limits_{limits} {}

  /// The result comes as the command `xs..., result`. Without this it is dropped.
  template <class... Ts>
  pending_answer then(const Ts&... xs) const {
    if constexpr (std::is_void_v<Result>)
      (*all_)[position_].on_result = handlers::encode_message(limits_, xs...);
    else
      (*all_)[position_].on_result = handlers::encode_message<Result>(limits_, xs...);
    return *this;
  }
  /// An error comes as the command `xs..., std::string`. Without this the message becomes a dead
  /// letter.
  template <class... Ts>
  pending_answer or_else(const Ts&... xs) const {
    (*all_)[position_].on_error = handlers::encode_message<std::string>(limits_, xs...);
    return *this;
  }

private:
  std::vector<handlers::addressed_message>* all_;
  size_t position_;
  const type_versions* limits_;
};

/// Asks for effects. `tell` and `ask` reach other replicated actors exactly once.
///
/// The others happen once the command is committed, started by the leader alone: at
/// least once, also if that one is lost meanwhile, and for each receiver in the order in which they
/// were asked for. Who must not do a thing twice remembers the ids that it has seen.
///
/// An actor is named by a text, which stays true when the leader changes: `HOST:PORT` of one that
/// was published there, or the name (10 characters at most) of one in the registry of the leader's
/// actor system. One that can't be reached for `proposal-timeout-ms` is given up: what was for it
/// becomes a dead letter. So does one message to a replicated actor that has refused it for as long
/// because too many of its own wait: two that are full of messages for each other would stay so.
///
/// During an upgrade, a named actor's command waits if it asks for a message that the group's
/// version doesn't have yet. In a group of its own such a message is dropped, because the old
/// replicas don't ask for it either. Its id is 0.
class effects : public context {
public:
  /// One command of a named actor asks for at most so many messages, timers, watches, outside calls
  /// and cancellations together, and for so many bytes in them. The next one throws
  /// `std::length_error`.
  static constexpr uint64_t count_max = 250'000;
  static constexpr uint64_t bytes_max = uint64_t{128} << 20;

  effects(const apply_context& of, uint64_t next_id) : context{of}, next_id_{next_id} {}
  effects(const context& about, uint64_t next_id) : context{about}, next_id_{next_id} {}

  /// A message to another replicated actor. It is executed exactly once, after all that this actor
  /// has sent there before, however long that takes. If it fails, it becomes a dead letter.
  template <class Interface, class... Ts>
  void tell(actor_address<Interface> to, Ts&&... xs) {
    ask(std::move(to), std::forward<Ts>(xs)...);
  }
  /// The same, with an answer:
  ///
  ///     out.ask(bob, deposit_atom_v, cents).then(paid_atom_v, id).or_else(failed_atom_v, id);
  template <class Interface, class... Ts>
  auto ask(actor_address<Interface> to, Ts&&... xs) {
    if constexpr (handlers::understands<Interface, Ts...>) {
      using chosen = handlers::chosen_message<Interface, Ts...>;
      const auto encode = [this]<class... Args>(const Args&... args) {
        handlers::note_sent<Args...>();
        return handlers::encode_message(type_limits(), args...);
      };
      add_message(
        {std::move(to.kind), std::move(to.name), chosen::convert(encode, std::forward<Ts>(xs)...)});
      return pending_answer<typename chosen::result>{messages_, messages_.size() - 1,
                                                     type_limits()};
    } else {
      static_assert(sizeof(Interface) == 0,
                    "caucus: these arguments fit no message of the receiver, or several");
    }
  }
  /// Only for a named actor: after this command its state is forgotten, and its timers and watches
  /// are cancelled. Its messages are still delivered.
  void erase() noexcept { is_erased_ = true; }

  /// The id that the next effect will have: 1, 2, 3 … over the actor's whole life. Those of a named
  /// actor grow too, but have gaps.
  [[nodiscard]] uint64_t next_id() const noexcept { return next_id_; }

  /// A message to an actor. Whatever it answers means that it has it.
  template <class... Ts>
  uint64_t send(std::string to, Ts... xs) {
    if (!handlers::outgoing<Ts...>::is_known) // Read, so that it is there.
      throw std::logic_error{"this program sends two types of messages whose names are equal"};
    handlers::note_sent<Ts...>();
    return add(effect::kind::send, std::move(to), {}, xs...);
  }
  /// A command of this replicated actor, so much later, executed once. A timer that would be due
  /// after the year 2262 never comes.
  template <class... Ts>
  uint64_t after(std::chrono::nanoseconds delay, Ts... xs) {
    return add(effect::kind::after, {}, handlers::due_time(time(), delay), xs...);
  }
  /// The same for other durations, whose conversion to nanoseconds could overflow.
  template <class... Ts, class Rep, class Period>
  requires(!std::is_same_v<std::chrono::duration<Rep, Period>, std::chrono::nanoseconds>) uint64_t
    after(std::chrono::duration<Rep, Period> delay, Ts... xs) {
    return after(handlers::clamp_delay(delay), std::move(xs)...);
  }

  /// A command of this replicated actor, executed once when that actor is gone, or out of reach.
  template <class... Ts>
  uint64_t watch(std::string who, Ts... xs) {
    return add(effect::kind::watch, std::move(who), {}, xs...);
  }
  /// Takes back what has this id, if it hasn't happened. A message may be under way.
  void cancel(uint64_t id) {
    count(1, 0);
    cancelled_.push_back(id);
  }

  // For whoever executes the command.
  [[nodiscard]] std::vector<effect>& asked() noexcept { return asked_; }
  [[nodiscard]] const std::vector<effect>& asked() const noexcept { return asked_; }
  [[nodiscard]] const std::vector<handlers::addressed_message>& messages() const noexcept {
    return messages_;
  }
  [[nodiscard]] const std::vector<uint64_t>& cancelled() const noexcept { return cancelled_; }
  [[nodiscard]] std::vector<uint64_t>& cancelled() noexcept { return cancelled_; }
  [[nodiscard]] std::vector<handlers::addressed_message>& messages() noexcept { return messages_; }
  [[nodiscard]] std::vector<handlers::timer_naming>& timer_namings() noexcept {
    return timer_namings_;
  }
  [[nodiscard]] bool changes_effects() const noexcept {
    return !asked_.empty() || !cancelled_.empty() || !timer_namings_.empty() || is_erased_;
  }
  [[nodiscard]] bool is_erased() const noexcept { return is_erased_; }
  /// Whether an effect was dropped because its message is newer than the group's version.
  [[nodiscard]] bool has_dropped() const noexcept { return has_dropped_; }

  void note_dropped() noexcept { has_dropped_ = true; }
  /// Switches `count_max` and `bytes_max` on or off.
  void set_limited(bool is_limited) noexcept { is_limited_ = is_limited; }
  [[nodiscard]] bool is_limited() const noexcept { return is_limited_; }
  void count(uint64_t items, uint64_t bytes) {
    if (is_limited_ && ((count_ += items) > count_max || (bytes_ += bytes) > bytes_max))
      throw std::length_error{"one command asks for at most " + std::to_string(count_max)
                              + " messages, timers and requests, and for "
                              + std::to_string(bytes_max) + " bytes in them"};
  }
  /// Returns its position in `messages`.
  size_t add_message(handlers::addressed_message x) {
    count(1, x.kind.size() + x.name.size() + x.content.arguments.size());
    messages_.push_back(std::move(x));
    return messages_.size() - 1;
  }
  uint64_t add_encoded(enum effect::kind kind, std::string to,
                       std::chrono::system_clock::time_point due,
                       handlers::encoded_message message) {
    if (drops(kind, message.name))
      return 0;
    count(1, to.size() + message.arguments.size());
    asked_.push_back({next_id_,
                      kind,
                      std::move(to),
                      due,
                      std::move(message.name),
                      std::move(message.arguments),
                      {}});
    return next_id_++;
  }

private:
  bool drops(enum effect::kind kind, std::string_view message) {
    const auto* group = scope();
    const bool is_new = group != nullptr
                        && (kind == effect::kind::send ? group->new_sent : group->new_handlers)
                             .contains(handlers::hash_of(message));
    has_dropped_ = has_dropped_ || is_new;
    return is_new;
  }

  template <class... Ts>
  uint64_t add(enum effect::kind kind, std::string to, std::chrono::system_clock::time_point due,
               const Ts&... xs) {
    handlers::encoded_message message{
      handlers::name_of(static_cast<handlers::list<Ts...>*>(nullptr))};
    if (archive_writer{message.arguments, nullptr, type_limits()}(xs...)
        && !drops(kind, message.name))
      throw std::runtime_error{"an effect's message can't be written"};
    if (handlers::loses_fields(type_limits(), message.arguments, xs...))
      has_lost_field = true;
    return add_encoded(kind, std::move(to), due, std::move(message));
  }

  uint64_t next_id_;
  std::vector<effect> asked_;
  std::vector<uint64_t> cancelled_;
  std::vector<handlers::addressed_message> messages_;
  std::vector<handlers::timer_naming> timer_namings_;
  uint64_t count_ = 0;
  uint64_t bytes_ = 0;
  bool is_limited_ = false;
  bool is_erased_ = false;
  bool has_dropped_ = false;
};

} // namespace caucus
