#pragma once

#include "caucus/detail/workflows/awaiting.hpp"

namespace caucus {

namespace workflows {

class promise_base {
public:
  static void* operator new(size_t bytes) { return allocate_frame(bytes); }
  static void operator delete(void* memory) { ::operator delete(memory); }

  // NOLINTBEGIN(readability-convert-member-functions-to-static): the compiler calls them on an
  // object.
  std::suspend_always initial_suspend() noexcept { return {}; }
  std::suspend_always final_suspend() noexcept { return {}; }
  step_wait await_transform(step_wait wait) { return wait; }
  // NOLINTEND(readability-convert-member-functions-to-static)
  template <class Awaited>
  auto await_transform(Awaited&& awaited) {
    if constexpr (requires { awaited.awaiter(); }) {
      return awaited.awaiter();
    } else {
      static_assert(sizeof(Awaited) == 0, "caucus: a workflow can only await its steps, and "
                                          "functions that return a caucus::workflow");
      return std::suspend_never{};
    }
  }
  void unhandled_exception() noexcept { thrown = std::current_exception(); }

  std::exception_ptr thrown;
};

template <class T>
struct promise : promise_base {
  void return_value(T returned) { value.emplace(std::move(returned)); }
  template <std::derived_from<refusal> Refusal>
  void return_value(const Refusal& reason) {
    thrown = std::make_exception_ptr(reason);
  }
  T take() { return std::move(value).value(); }

  std::optional<T> value;
};

template <>
struct promise<void> : promise_base {
  void return_void() noexcept {}
  void take() noexcept {}
};

} // namespace workflows

/// What a workflow's `run` returns, and each function that it awaits. Such a function begins when
/// it is awaited.
template <class T = void>
class [[nodiscard]] workflow {
public:
  struct promise_type : workflows::promise<T> {
    workflow get_return_object() {
      const auto handle = std::coroutine_handle<promise_type>::from_promise(*this);
      if constexpr (workflows::is_old_gcc)
        workflows::check_frame(handle);
      return workflow{handle};
    }
  };

  /// For `co_await`.
  [[nodiscard]] auto awaiter() { return call_awaiter{*this}; }
  /// For the code that runs workflows.
  [[nodiscard]] workflows::frame release() { return std::move(frame_); }

private:
  struct call_awaiter : std::suspend_always {
    explicit call_awaiter(workflow& awaited) : callee{awaited} {}
    void await_suspend(std::coroutine_handle<> /*caller*/) { workflows::enter(callee.frame_); }
    T await_resume() {
      callee.frame_.rethrow();
      return callee.promise_->take();
    }
    workflow& callee;
  };

  explicit workflow(std::coroutine_handle<promise_type> handle)
    : frame_{handle, handle.promise().thrown}, promise_{&handle.promise()} {}

  workflows::frame frame_;
  promise_type* promise_;
};

} // namespace caucus
