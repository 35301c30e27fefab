#include "actors/node/logging/spdlog_logger.hpp"

#include <doctest/doctest.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

namespace caucus::testing {

namespace {

/// Logs a line while standard error is `instead`. The process lives on if this returns.
void log_into(int instead) {
  const int before = ::dup(STDERR_FILENO);
  REQUIRE(::dup2(instead, STDERR_FILENO) == STDERR_FILENO);
  make_spdlog_logger("node=1", log_level::info)->write(log_level::info, "event=x"); // Ends, too.
  REQUIRE(::dup2(before, STDERR_FILENO) == STDERR_FILENO);
  ::close(before);
}

} // namespace

TEST_CASE("a log whose reader has ended costs lines, and no program its life") {
  const auto before = std::signal(SIGPIPE, SIG_DFL);
  int ends[2];
  REQUIRE(::pipe(ends) == 0);
  ::close(ends[0]);
  log_into(ends[1]);
  ::close(ends[1]);
  CHECK((std::signal(SIGPIPE, before) == SIG_DFL)); // It is still the program's own.
}

TEST_CASE("a log whose reader has stopped keeps no program from ending") {
  int ends[2];
  REQUIRE(::pipe2(ends, O_NONBLOCK) == 0);
  const std::array<char, 4096> page{};
  while (::write(ends[1], page.data(), page.size()) > 0) {
  }
  REQUIRE(::fcntl(ends[1], F_SETFL, 0) == 0); // From now on writes wait.
  log_into(ends[1]);
  ::close(ends[0]);
  ::close(ends[1]);
}

TEST_CASE("a log that may not grow (ulimit -f) costs lines, and no program its life") {
  const auto before = std::signal(SIGXFSZ, SIG_DFL);
  std::FILE* file = std::tmpfile();
  REQUIRE(file != nullptr);
  rlimit size{};
  REQUIRE(::getrlimit(RLIMIT_FSIZE, &size) == 0);
  const rlimit none{0, size.rlim_max};
  REQUIRE(::setrlimit(RLIMIT_FSIZE, &none) == 0);
  log_into(::fileno(file));
  REQUIRE(::setrlimit(RLIMIT_FSIZE, &size) == 0);
  std::fclose(file);
  CHECK((std::signal(SIGXFSZ, before) == SIG_DFL));
}

} // namespace caucus::testing
