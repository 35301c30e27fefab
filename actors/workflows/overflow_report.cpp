#include "actors/workflows/overflow_report.hpp"

#include "actors/workflows/execution.hpp"
#include "base/one_line.hpp"

#include <unistd.h>

namespace caucus::workflows {

namespace {

struct sigaction programs_fault_action {};

/// Uses only what is safe in a signal handler.
void write_overflow_line(const execution& run) {
  std::array<char, 1024> line{};
  size_t length = 0;
  const auto add = [&](std::string_view text, bool is_from_user = false) {
    for (const char x : text.substr(0, line.size() - length))
      line[length++] = is_from_user && (is_control_character(x) || x == '"') ? '?' : x;
  };
  add("caucus: event=workflow_stack_overflow workflow=\"");
  add(run.code().kind->name, true);
  add("/");
  add(run.self().name, true);
  add("\" action=\"its function has 1 MiB of stack; keep large values on the heap, and limit "
      "recursion\"\n");
  [[maybe_unused]] const auto written = ::write(STDERR_FILENO, line.data(), length);
}

void on_segmentation_fault(int number, siginfo_t* fault, void* context) {
  const auto* faulty = fiber::current();
  const bool is_overflow = faulty != nullptr && faulty->memory().is_in_guard(fault->si_addr);
  if (is_overflow)
    write_overflow_line(execution::current());
  pass_fatal_signal(programs_fault_action, number, fault, context);
  if (is_overflow) // Otherwise a handler that returns would get the fault again and again.
    static_cast<void>(std::signal(number, SIG_DFL));
}

} // namespace

overflow_report::overflow_report() {
  [[maybe_unused]] static const int installed =
    catch_signal(SIGSEGV, on_segmentation_fault, programs_fault_action);
}

} // namespace caucus::workflows
