#pragma once

#include "caucus/detail/workflows/messages.hpp"

#ifndef __clang__ // g++ warns of a coroutine's frame that holds a lambda.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wsubobject-linkage"
#endif

namespace caucus {

/// What awaiting a failed step throws. The step has had no effect.
struct step_failure : std::exception, refusal {
  call_failure request{}; ///< Only of an outside call.

  [[nodiscard]] const char* what() const noexcept override { return message.c_str(); }
};

/// A step that has begun. `co_await` gives its result, any number of times, or throws a
/// `step_failure`.
template <class Result = void>
class [[nodiscard]] step {
public:
  explicit step(workflows::step_ptr state) : state_{std::move(state)} {}

  /// To be awaited: the result or the failure, without an exception.
  workflow<reply<Result>> outcome() const { return catch_failure(*this); }

  /// If this step succeeds and the workflow doesn't, `undo_with(steps&, result, args...)` is
  /// called, and what it returns is awaited. A step without a result passes none.
  template <class Function, class... Args>
  step undo(Function undo_with, Args&&... args) const {
    static_assert(std::is_empty_v<Function> || std::is_pointer_v<Function>,
                  "caucus: a compensation runs after the workflow's variables are gone, so it "
                  "can't capture any: pass values to undo() after the function");
    static_assert((classes::is_storable<std::decay_t<Args>>() && ...),
                  "caucus: undo() copies values such as numbers, std::string and structs with a "
                  "define function, but no pointers or views");
    workflows::check_temporaries<Args...>();
    const size_t bytes = (classes::encode_element(args).size() + ... + 0);
    workflows::add_compensation(
      state_, compensate(*this, undo_with, std::forward<Args>(args)...).release(), bytes);
    return *this;
  }

  /// For `co_await`.
  [[nodiscard]] auto awaiter() const { return result_awaiter{{state_}, true}; }

protected:
  friend steps;

  workflows::step_ptr state_;

private:
  struct result_awaiter : workflows::step_wait {
    using step_wait::step_wait;
    Result await_resume() {
      step_wait::await_resume();
      return step{steps.front()}.value();
    }
  };

  [[nodiscard]] Result value() const {
    if constexpr (!std::is_void_v<Result>)
      return classes::decode_element<Result>(
        workflows::read_result(*state_, *classes::thunks_of<Result>));
  }
  [[nodiscard]] auto as_tuple() const {
    if constexpr (std::is_void_v<Result>)
      return std::tuple{};
    else
      return std::tuple<Result>{value()};
  }

  static workflow<reply<Result>> catch_failure(step awaited) {
    reply<Result> found;
    try {
      if constexpr (std::is_void_v<Result>)
        co_await awaited;
      else
        found = co_await awaited;
    } catch (const step_failure& failure) {
      found = static_cast<const refusal&>(failure);
    }
    co_return found;
  }
  template <class Function, class... Args>
  static workflow<> compensate([[maybe_unused]] step done, Function undo_with, Args... args) {
    if constexpr (std::is_void_v<Result>)
      co_await undo_with(workflows::current_steps(), args...);
    else
      co_await undo_with(workflows::current_steps(), done.value(), args...);
  }
};

/// From `steps::request`. Set its options before the next `co_await`.
template <class Result>
class [[nodiscard]] request_step : public step<Result> {
public:
  using step<Result>::step;

  /// As in `outside_call`.
  request_step key(std::string_view text) const {
    workflows::set_key(*this->state_, text);
    return *this;
  }
  request_step header(const std::string& name, const std::string& value) const {
    workflows::add_header(*this->state_, name, value);
    return *this;
  }
};

} // namespace caucus

#ifndef __clang__
#pragma GCC diagnostic pop
#endif
