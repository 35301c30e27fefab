#pragma once

#include "caucus/detail/classes/members.hpp"

#include <coroutine>
#include <exception>
#include <memory>

namespace caucus {
class steps;
}

namespace caucus::workflows {

class execution;
struct step_state;
using step_ptr = std::shared_ptr<step_state>;

/// Owns a coroutine.
class frame {
public:
  frame() = default;
  frame(std::coroutine_handle<> coroutine, const std::exception_ptr& thrown)
    : handle_{coroutine}, thrown_{&thrown} {}
  frame(frame&& other) noexcept
    : handle_{std::exchange(other.handle_, {})}, thrown_{other.thrown_} {}
  frame& operator=(frame other) noexcept {
    std::swap(handle_, other.handle_);
    std::swap(thrown_, other.thrown_);
    return *this;
  }
  ~frame() {
    if (handle_)
      handle_.destroy();
  }

  [[nodiscard]] std::coroutine_handle<> handle() const noexcept { return handle_; }
  /// Throws the exception with which the coroutine has ended, if there is one.
  void rethrow() const {
    if (*thrown_)
      std::rethrow_exception(*thrown_);
  }

private:
  std::coroutine_handle<> handle_;
  const std::exception_ptr* thrown_ = nullptr;
};

// All that follows acts on the workflow that this thread is running, and throws `std::logic_error`
// if there is none.

/// Awaits the first of some steps, or all of them. A failure ends either wait.
class step_wait {
public:
  step_wait(std::vector<step_ptr> awaited, bool waits_for_all);

  [[nodiscard]] bool await_ready();
  void await_suspend(std::coroutine_handle<>);
  /// Returns `deciding`, or throws that step's failure.
  size_t await_resume() const; // NOLINT(modernize-use-nodiscard): waits for all ignore it.

  std::vector<step_ptr> steps;
  bool needs_all;
  size_t deciding = 0; ///< The position of the step that has ended the wait.
};

/// Runs a coroutine, and then resumes the one that awaits it.
void enter(const frame& callee);
/// The result of a step that has succeeded. If it is no such value, the workflow pauses.
std::string read_result(const step_state& step, const classes::value_thunks& type);
void add_compensation(const step_ptr& step, frame compensation, size_t argument_bytes);
void set_key(step_state& request, std::string_view key);
void add_header(step_state& request, std::string name, std::string value);
steps& current_steps();

#if !defined(__clang__) && __GNUC__ * 100 + __GNUC_MINOR__ < 1203
constexpr bool is_old_gcc = true;
#else
constexpr bool is_old_gcc = false;
#endif

void* allocate_frame(size_t bytes);
/// Refuses a coroutine that the compiler has laid out wrongly (GCC bug 106188).
void check_frame(std::coroutine_handle<> created);

/// g++ before 12.3 destroys the members of a temporary aggregate twice, if the statement has a
/// `co_await` (GCC bug 99576). `Given` are the types of forwarding references.
template <class... Given>
constexpr void check_temporaries() {
  static_assert(
    !is_old_gcc || ((!std::is_aggregate_v<Given> || std::is_trivially_destructible_v<Given>)&&...),
    "caucus: g++ before 12.3 destroys a temporary struct twice in a statement with "
    "co_await: put it into a variable, and pass that");
}

} // namespace caucus::workflows
