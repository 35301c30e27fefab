#pragma once

#include "caucus/detail/classes/request_body.hpp"
#include "caucus/detail/timer_delay.hpp"
#include "caucus/end_user.hpp"

namespace caucus {

class effects;
class named_timer;
template <class Result>
class continuations;
template <class Result>
class outside_call;

/// As a receiver: a placed group (KIND/NAME), or an actor from `spawn_replicated`.
struct group_address {
  std::string name;
};

/// The message that a handler is executing. A command takes `call&` as its first parameter if it
/// needs one, and a query `const call&`. Valid until the handler returns.
class call {
public:
  using time_point = std::chrono::system_clock::time_point;

  /// Lets a handler of the form with atoms `tell` an actor class.
  explicit call(caucus::effects& out, const classes::definition* actor = nullptr)
    : out_{out}, actor_{actor} {}
  call(const call&) = delete;
  call& operator=(const call&) = delete;

  /// The name of the named actor, or of the group.
  [[nodiscard]] std::string name() const;
  /// False for a named actor that has accepted no command, or has erased itself since.
  [[nodiscard]] bool exists() const noexcept;
  /// The log's time of the command. A query gets that of the group's last command.
  [[nodiscard]] time_point time() const noexcept;
  /// The version of the program that the group has switched to (`kind::version`).
  [[nodiscard]] uint32_t version() const noexcept;
  /// Who has sent the message over HTTP. Any other sender `is_trusted`.
  [[nodiscard]] const end_user& user() const;
  /// In a named actor, these numbers are fit for secrets. In a group of its own they are the same
  /// on every replica, and who reads the log knows them.
  [[nodiscard]] uint64_t random() const noexcept;
  /// `bound` must not be 0.
  [[nodiscard]] uint64_t random_below(uint64_t bound) const noexcept;

  /// Sends a message to the actor with the name `to`, or to a `group_address`. It is executed
  /// exactly once, and in this sender's order. If it is refused, it becomes a dead letter.
  template <auto Message, class Receiver, class... Args>
  void tell(const Receiver& to, const Args&... args) {
    static_cast<void>(ask<Message>(to, args...));
  }
  /// The same with an answer, which comes back as a command of this actor.
  template <auto Message, class Receiver, class... Args>
  [[nodiscard]] continuations<classes::result_of<Message>> ask(const Receiver& to,
                                                               const Args&... args) {
    constexpr bool has_receiver =
      std::is_convertible_v<Receiver, std::string_view> || std::is_same_v<Receiver, group_address>;
    static_assert(has_receiver, "caucus: the first argument of tell and ask is the receiver: an "
                                "actor's name, or a caucus::group_address");
    if constexpr (has_receiver)
      if constexpr (classes::check_arguments<Message, Args...>())
        return {*this, send(to, {classes::used_message<Message>::name_to_send(),
                                 classes::encode_arguments<Message>(type_limits(), args...)})};
    return {*this, 0};
  }

  /// Makes a durable HTTP request to a destination of the nodes' `destinations-file`. It is
  /// repeated while that is safe, and one answer is handled. The body and `Result` are JSON.
  template <class Result = void, class Body = raw_body>
  outside_call<Result> request(std::string_view method, std::string_view destination,
                               const url& target, const Body& body = {}) {
    if constexpr (std::is_same_v<Body, raw_body>) {
      return {*this, add_request({method, destination, target, classes::result_form_of<Result>},
                                 classes::used_request<void>::name(), body)};
    } else if constexpr (classes::check_body<Body>()) {
      std::string stored;
      classes::writer{stored}(body);
      return {*this, add_request({method, destination, target, classes::result_form_of<Result>},
                                 classes::used_request<Body>::name(),
                                 to_json_body(*classes::thunks_of<Body>, stored, type_limits()))};
    } else {
      return {*this, 0};
    }
  }
  template <class Result = void, class Body = raw_body>
  outside_call<Result> post(std::string_view destination, const url& target,
                            const Body& body = {}) {
    return request<Result>("POST", destination, target, body);
  }
  template <class Result = void>
  outside_call<Result> get(std::string_view destination, const url& target) {
    return request<Result>("GET", destination, target);
  }

  /// This actor's timer with the given name, to set or cancel it.
  [[nodiscard]] named_timer timer(std::string timer_name);
  /// Sets a timer without a name. Returns its id.
  template <auto Message, class Duration, class... Args>
  uint64_t after(Duration delay, const Args&... args) {
    return set_timer<Message>(time(), to_delay(delay), args...);
  }
  void cancel(uint64_t id);
  /// The id that the next timer will have.
  [[nodiscard]] uint64_t next_id() const noexcept;

  /// Only for a named actor: forgets its state and cancels its timers after this command.
  void erase() noexcept;

  /// For messages with atoms, and for ordinary CAF actors. Include caucus/effects.hpp to use it.
  [[nodiscard]] caucus::effects& effects() noexcept { return out_; }
  /// For the code that executes the handler.
  [[nodiscard]] const type_versions* type_limits() const noexcept;

private:
  friend named_timer;
  template <class>
  friend class continuations;
  template <class>
  friend class outside_call;

  struct content {
    const classes::message_name& name;
    std::string arguments;
  };

  template <class Duration>
  static std::chrono::nanoseconds to_delay(Duration delay) {
    static_assert(
      archive::is_duration<Duration>,
      "caucus: a timer's first argument is a duration, such as std::chrono::seconds{5}");
    if constexpr (archive::is_duration<Duration>)
      return handlers::clamp_delay(delay);
    else
      return {};
  }
  template <auto Message, class... Args>
  content own_command(const Args&... args) const {
    static_assert(
      classes::shape_of<Message>::is_command,
      "caucus: a timer or continuation must be a command, but this member function is const");
    return {classes::used_message<Message>::name_in_handler(),
            classes::encode_arguments<Message>(type_limits(), args...)};
  }
  template <auto Message, class... Args>
  uint64_t set_timer(time_point start, std::chrono::nanoseconds delay, const Args&... args) {
    if constexpr (classes::check_arguments<Message, Args...>())
      return add_timer(start, delay, own_command<Message>(args...));
    else
      return 0;
  }

  /// Returns the message's position among those of this call.
  size_t send(std::string_view to, content message);
  size_t send(const group_address& to, content message);
  size_t add_request(const classes::request_head& head, const std::string& request_name,
                     raw_body body);
  void change_request(size_t position, classes::request_option which, std::string_view text,
                      std::string_view value);
  void continue_with(size_t position, bool is_for_error, content message);
  uint64_t add_timer(time_point start, std::chrono::nanoseconds delay, content message);
  /// Throws if the message belongs to another class.
  void require_own(const content& message) const;

  caucus::effects& out_;
  const classes::definition* actor_;
};

/// Names the commands with which the answer to `call::ask` comes back.
template <class Result>
class continuations {
public:
  continuations(call& current, size_t position) : call_{current}, position_{position} {}

  /// The result comes as the command `Message(args..., result)`. Without this it is dropped.
  template <auto Message, class... Args>
  continuations then(const Args&... args) const {
    using tail =
      std::conditional_t<std::is_void_v<Result>, classes::type_list<>, classes::type_list<Result>>;
    constexpr bool fits = classes::fits<classes::arguments_of<Message>, tail, Args...>;
    static_assert(fits, "caucus: the member function in then<> must take the given arguments, "
                        "followed by exactly the type of the asked message's result");
    if constexpr (fits)
      call_.continue_with(position_, false, call_.own_command<Message>(args...));
    return *this;
  }
  /// A failure comes as the command `Message(args..., why)`, where `why` is a `refusal` or its
  /// message as a `std::string`. Without this the message becomes a dead letter.
  template <auto Message, class... Args>
  continuations or_else(const Args&... args) const {
    using parameters = classes::arguments_of<Message>;
    constexpr bool fits =
      classes::fits<parameters, classes::type_list<refusal>,
                    Args...> || classes::fits<parameters, classes::type_list<std::string>, Args...>;
    static_assert(fits, "caucus: the member function in or_else<> must take the given arguments, "
                        "followed by a caucus::refusal or a std::string");
    if constexpr (fits)
      call_.continue_with(position_, true, call_.own_command<Message>(args...));
    return *this;
  }

private:
  call& call_;
  size_t position_;
};

/// Completes a request from `call::request`.
template <class Result>
class outside_call {
public:
  outside_call(call& current, size_t position) : call_{current}, position_{position} {}

  /// Replaces the generated idempotency key. No other request to this service may have it.
  outside_call key(std::string_view text) const { return with(option::key, text); }
  /// The header is stored in the log, so secrets belong in the `destinations-file`.
  outside_call header(std::string_view name, std::string_view value) const {
    return with(option::header, name, value);
  }
  /// Signs a webhook with the keys of this receiver alone, which derive from the id.
  outside_call receiver(std::string_view id) const { return with(option::receiver, id); }
  /// The result, an `outside_answer`, gets this header of the answer.
  outside_call answer_header(std::string_view name) const {
    classes::check_has_headers<Result>();
    return with(option::answer_header, name);
  }
  /// An answer with a status from 200 to 299 comes as the command `Message(args..., result)`.
  template <auto Message, class... Args>
  outside_call then(const Args&... args) const {
    continuations<Result>{call_, position_}.template then<Message>(args...);
    return *this;
  }
  /// A final failure comes as the command `Message(args..., call_failure)`. Without this the
  /// request becomes a dead letter.
  template <auto Message, class... Args>
  outside_call or_else(const Args&... args) const {
    constexpr bool fits =
      classes::fits<classes::arguments_of<Message>, classes::type_list<call_failure>, Args...>;
    static_assert(fits, "caucus: the member function in a request's or_else<> must take the given "
                        "arguments, followed by a caucus::call_failure");
    if constexpr (fits)
      call_.continue_with(position_, true, call_.own_command<Message>(args...));
    return *this;
  }

private:
  using option = classes::request_option;

  outside_call with(option which, std::string_view text, std::string_view value = {}) const {
    call_.change_request(position_, which, text, value);
    return *this;
  }

  call& call_;
  size_t position_;
};

/// An actor has at most one timer with each name, so setting it again replaces it.
class named_timer {
public:
  static constexpr std::chrono::milliseconds period_min{10};

  named_timer(call& current, std::string name) : call_{current}, name_{std::move(name)} {}

  template <auto Message, class Duration, class... Args>
  void after(Duration delay, const Args&... args) {
    give_name(call_.after<Message>(delay, args...), {});
  }
  /// A time in the past means at once.
  template <auto Message, class Duration, class... Args>
  void at(std::chrono::sys_time<Duration> due, const Args&... args) {
    give_name(call_.set_timer<Message>({}, call::to_delay(due.time_since_epoch()), args...), {});
  }
  /// Comes after each period until it is cancelled, and only once for all periods that it has
  /// missed. A period below `period_min` counts as that.
  template <auto Message, class Duration, class... Args>
  void every(Duration period, const Args&... args) {
    const auto delay = to_period(call::to_delay(period));
    give_name(call_.after<Message>(delay, args...), delay);
  }
  /// Comes each day at this time after midnight in UTC, taken modulo 24 hours.
  template <auto Message, class Duration, class... Args>
  void daily(Duration time_of_day, const Args&... args) {
    give_name(call_.after<Message>(delay_until(call::to_delay(time_of_day)), args...),
              std::chrono::days{1}, true);
  }
  /// Does nothing if the timer isn't set.
  void cancel();

private:
  /// False until a group from the form with atoms has switched.
  [[nodiscard]] bool keeps_names() const;
  static std::chrono::nanoseconds to_period(std::chrono::nanoseconds wanted);
  void give_name(uint64_t id, std::chrono::nanoseconds period, bool is_daily = false);
  [[nodiscard]] std::chrono::nanoseconds delay_until(std::chrono::nanoseconds time_of_day) const;

  call& call_;
  std::string name_;
};

} // namespace caucus
