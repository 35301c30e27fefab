#include "apps/kv/etcd_snapshot/child_process.hpp"

#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

namespace kv {

namespace {

/// Writes the result to the pipe in one piece: the error's code, which is 0 for success, and its
/// text. The exit status wouldn't do, because it is lost if the process ignores SIGCHLD.
[[noreturn]] void work_as_child(const std::function<caucus::result<void>()>& work, pid_t parent,
                                int pipe_end) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent)
    ::_exit(1);
  caucus::error outcome;
  try {
    if (auto done = work(); !done)
      outcome = std::move(done).reason();
  } catch (const std::bad_alloc&) {
    outcome = {caucus::errc::io_failed, "there isn't enough memory"};
  } catch (const std::exception& problem) {
    outcome = {caucus::errc::io_failed, problem.what()};
  }
  const auto report = static_cast<char>(outcome.code) + outcome.what.substr(0, PIPE_BUF - 1);
  ::_exit(::write(pipe_end, report.data(), report.size()) > 0 ? 0 : 1);
}

caucus::error child_start_error(int number) {
  return {caucus::errc::io_failed, std::string{"cannot start a process: "} + std::strerror(number)};
}

} // namespace

caucus::result<void> run_in_child_process(const std::function<caucus::result<void>()>& work) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0)
    return child_start_error(errno);
  const auto parent = ::getpid();
  const auto child = ::fork();
  const int fork_error = errno;
  if (child == 0)
    work_as_child(work, parent, ends[1]);
  ::close(ends[1]);
  std::array<char, PIPE_BUF> report{};
  const auto bytes = TEMP_FAILURE_RETRY(::read(ends[0], report.data(), report.size()));
  ::close(ends[0]);
  if (child < 0)
    return child_start_error(fork_error);
  int status = 0;
  TEMP_FAILURE_RETRY(::waitpid(child, &status, 0));
  if (bytes <= 0)
    return caucus::error{caucus::errc::io_failed,
                         "the process that did the work has ended by signal "
                           + std::to_string(WTERMSIG(status)) + "; is there enough memory?"};
  if (report[0] == 0)
    return {};
  return caucus::error{static_cast<caucus::errc>(report[0]),
                       std::string(report.begin() + 1, report.begin() + bytes)};
}

} // namespace kv
