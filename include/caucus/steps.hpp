#pragma once

#include "caucus/step.hpp"

namespace caucus {

template <class Result, class Receiver>
class ask_step;

/// All that a workflow may know and do (docs/reference/workflows.md). A step begins when it is
/// created.
class steps {
public:
  using time_point = call::time_point;

  explicit steps(workflows::execution& running) : execution_{running} {}
  steps(const steps&) = delete;
  steps& operator=(const steps&) = delete;

  [[nodiscard]] const std::string& name() const noexcept;
  /// Who has started the workflow.
  [[nodiscard]] const end_user& user() const noexcept;
  /// The version of the program at which the workflow began (`workflow_kind::version`).
  [[nodiscard]] uint32_t version() const noexcept;
  /// The log's time of the event that has last resumed the workflow.
  [[nodiscard]] time_point time() const noexcept;
  /// The same numbers in each replay. Not for secrets.
  [[nodiscard]] uint64_t random() noexcept;

  /// As `call::ask`. With the `run` of a workflow, it starts that one and ends with it.
  template <auto Message, class Receiver, class... Args>
  auto ask(Receiver&& to, Args&&... args) {
    constexpr bool is_named = std::is_convertible_v<Receiver, std::string_view>;
    static_assert(is_named || std::is_same_v<std::decay_t<Receiver>, group_address>,
                  "caucus: the first argument of ask is the receiver: an actor's name, or a "
                  "caucus::group_address");
    workflows::check_temporaries<Receiver, Args...>();
    std::conditional_t<is_named, std::string, group_address> receiver{to};
    workflows::step_ptr begun;
    if constexpr (classes::check_arguments<Message, std::remove_cvref_t<Args>...>())
      begun = begin_ask(receiver, encode<Message>(args...));
    return ask_step<classes::result_of<Message>, decltype(receiver)>{std::move(begun),
                                                                     std::move(receiver)};
  }

  /// As `call::request`.
  template <class Result = void, class Body = const raw_body&>
  request_step<Result> request(std::string_view method, std::string_view destination,
                               const url& target, Body&& body = no_body) {
    using type = std::remove_cvref_t<Body>;
    workflows::check_temporaries<Body>();
    const classes::request_head head{method, destination, target, !std::is_void_v<Result>};
    if constexpr (std::is_same_v<type, raw_body>)
      return request_step<Result>{
        begin_request(head, classes::used_request<void>::name(), body, nullptr)};
    else if constexpr (classes::check_body<type>())
      return request_step<Result>{begin_request(head, classes::used_request<type>::name(),
                                                {"application/json", classes::encode_element(body)},
                                                &classes::thunks_of<type>)};
    else
      return request_step<Result>{nullptr};
  }
  template <class Result = void, class Body = const raw_body&>
  request_step<Result> post(std::string_view destination, const url& target,
                            Body&& body = no_body) {
    return request<Result>("POST", destination, target, std::forward<Body>(body));
  }
  template <class Result = void>
  request_step<Result> get(std::string_view destination, const url& target) {
    return request<Result>("GET", destination, target);
  }

  template <class Rep, class Period>
  step<> sleep(std::chrono::duration<Rep, Period> delay) {
    return step<>{begin_wait(nullptr, handlers::clamp_delay(delay), true)};
  }
  template <class Duration>
  step<> sleep_until(std::chrono::sys_time<Duration> due) {
    return step<>{begin_wait(nullptr, handlers::clamp_delay(due.time_since_epoch()), false)};
  }
  /// Awaiting it takes the oldest such signal that no step has taken. It fails with the code
  /// `timeout`.
  template <auto Signal, class Rep = int64_t, class Period = std::nano>
  auto signal(std::chrono::duration<Rep, Period> timeout = std::chrono::nanoseconds::max()) {
    if constexpr (workflows::check_signal<Signal>())
      return step<typename classes::shape_of<Signal>::signal_value>{begin_wait(
        &classes::used_message<Signal>::name_in_handler(), handlers::clamp_delay(timeout), true)};
    else
      return step<>{nullptr};
  }

  /// To be awaited: the position of the step that ends first. If that one fails, so does this. The
  /// others go on.
  template <class... Results>
  [[nodiscard]] workflows::step_wait first(const step<Results>&... any) const {
    return {{any.state_...}, false};
  }
  template <class Result>
  [[nodiscard]] workflows::step_wait first(const std::vector<step<Result>>& any) const {
    return {states_of(any), false};
  }
  /// To be awaited: a tuple of the results, without those that are `void`. It fails as soon as one
  /// step does.
  template <class... Results>
  auto all(step<Results>... each) const -> workflow<decltype(std::tuple_cat(each.as_tuple()...))> {
    workflows::step_wait wait{{each.state_...}, true};
    co_await std::move(wait);
    co_return std::tuple_cat(each.as_tuple()...);
  }
  /// The same with a vector.
  template <class Result>
  workflow<std::conditional_t<std::is_void_v<Result>, void, std::vector<Result>>>
  all(std::vector<step<Result>> each) const {
    workflows::step_wait wait{states_of(each), true};
    co_await std::move(wait);
    if constexpr (!std::is_void_v<Result>) {
      std::vector<Result> results;
      results.reserve(each.size());
      for (const auto& one : each)
        results.push_back(one.value());
      co_return results;
    }
  }

private:
  template <class, class>
  friend class ask_step;

  struct content {
    const classes::message_name* name;
    const classes::message_thunks* types;
    std::string arguments;
  };

  template <auto Message, class... Args>
  static content encode(const Args&... args) {
    return {&classes::used_message<Message>::name_to_send(),
            &workflows::message_types<Message>::thunks,
            classes::encode_arguments<Message>(nullptr, args...)};
  }
  template <class Result>
  static std::vector<workflows::step_ptr> states_of(const std::vector<step<Result>>& list) {
    std::vector<workflows::step_ptr> states;
    states.reserve(list.size());
    for (const auto& one : list)
      states.push_back(one.state_);
    return states;
  }

  workflows::step_ptr begin_ask(const std::string& to, content message);
  workflows::step_ptr begin_ask(const group_address& to, content message);
  /// With a `type`, the body has that value in the bytes of the log.
  workflows::step_ptr begin_request(const classes::request_head& head,
                                    const std::string& request_name, raw_body body,
                                    const classes::value_thunks* const* type);
  /// `awaited` is null for a sleep.
  workflows::step_ptr begin_wait(const classes::message_name* awaited, std::chrono::nanoseconds due,
                                 bool is_delay);

  static const raw_body no_body;

  workflows::execution& execution_;
};

/// From `steps::ask`.
template <class Result, class Receiver>
class [[nodiscard]] ask_step : public step<Result> {
public:
  ask_step(workflows::step_ptr state, Receiver to)
    : step<Result>{std::move(state)}, receiver_{std::move(to)} {}

  using step<Result>::undo;
  /// Compensates this step with a message to the same name.
  template <auto Message, class... Args>
  step<Result> undo(Args&&... args) const {
    workflows::check_temporaries<Args...>();
    if constexpr (classes::check_arguments<Message, std::remove_cvref_t<Args>...>()) {
      const auto message = steps::encode<Message>(args...);
      workflows::add_compensation(this->state_, ask_later(receiver_, message).release(),
                                  message.arguments.size());
    }
    return *this;
  }

private:
  static workflow<> ask_later(Receiver to, steps::content message) {
    const step<> asked{workflows::current_steps().begin_ask(to, message)};
    co_await asked;
  }

  Receiver receiver_;
};

} // namespace caucus
