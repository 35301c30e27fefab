#include "actors/node/logging/spdlog_logger.hpp"

#include "persistence/disk/journal.hpp"

#include <atomic>
#include <cerrno>
#include <csignal>
#include <poll.h>
#include <spdlog/async.h>
#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

namespace caucus {

namespace {

spdlog::level::level_enum to_spdlog(log_level level) noexcept {
  switch (level) {
    case log_level::trace: return spdlog::level::trace;
    case log_level::debug: return spdlog::level::debug;
    case log_level::info: return spdlog::level::info;
    case log_level::warning: return spdlog::level::warn;
    case log_level::error: return spdlog::level::err;
  }
  return spdlog::level::err;
}

class journal_flag final : public spdlog::custom_flag_formatter {
public:
  void format(const spdlog::details::log_msg& line, const std::tm& /*time*/,
              spdlog::memory_buf_t& into) override {
    for (const auto level : {log_level::trace, log_level::debug, log_level::info,
                             log_level::warning, log_level::error})
      if (to_spdlog(level) == line.level)
        into.append(journal_prefix(level));
  }
  [[nodiscard]] std::unique_ptr<custom_flag_formatter> clone() const override {
    return std::make_unique<journal_flag>();
  }
};

/// When the pipe's reader has ended, or the file may not grow, the signal goes to the thread that
/// writes (signal(7)): only lines are lost then. What the program does with its signals is its own.
void hold_write_signals() {
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, SIGPIPE);
  ::sigaddset(&signals, SIGXFSZ);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

/// Standard error. Its reader may have stopped without ending, and a write would wait for it for
/// ever: the program couldn't end.
class output final : public spdlog::sinks::stderr_sink_mt {
public:
  void log(const spdlog::details::log_msg& line) override {
    if (has_room())
      spdlog::sinks::stderr_sink_mt::log(line);
  }
  /// From now on all lines together wait for a second at most. Any thread.
  void end() { is_ending_ = true; }

private:
  bool has_room() {
    constexpr int step_ms = 50;
    pollfd file{STDERR_FILENO, POLLOUT, 0};
    for (;;) {
      const int ready = ::poll(&file, 1, left_ms_ > 0 ? step_ms : 0);
      if (ready > 0 || (ready < 0 && errno != EINTR))
        return true; // Or an error, which the write gets.
      if (is_ending_ && (left_ms_ -= step_ms) <= 0)
        return false;
    }
  }

  std::atomic<bool> is_ending_{false};
  int left_ms_ = 1000;
};

class spdlog_logger final : public logger {
public:
  spdlog_logger(std::string prefix, log_level level)
    : prefix_{std::move(prefix)},
      pool_{std::make_shared<spdlog::details::thread_pool>(8192, 1, hold_write_signals)},
      sink_{std::make_shared<spdlog::async_logger>("caucus", output_, pool_,
                                                   spdlog::async_overflow_policy::overrun_oldest)} {
    auto layout = std::make_unique<spdlog::pattern_formatter>();
    layout->add_flag<journal_flag>('*').set_pattern("%*%Y-%m-%dT%H:%M:%S.%e %l %v");
    sink_->set_formatter(std::move(layout));
    sink_->set_level(to_spdlog(level));
    sink_->flush_on(spdlog::level::trace);
  }
  spdlog_logger(const spdlog_logger&) = delete;
  spdlog_logger& operator=(const spdlog_logger&) = delete;
  ~spdlog_logger() override {
    output_->end();
    // Join the pool's thread first: ThreadSanitizer can't see spdlog release `sink_` there.
    pool_.reset();
  }

  bool enabled(log_level level) const noexcept override {
    return sink_->should_log(to_spdlog(level));
  }

  void write(log_level level, std::string_view line) override {
    sink_->log(to_spdlog(level), "{}{}", prefix_, line);
  }

private:
  std::string prefix_;
  std::shared_ptr<output> output_ = std::make_shared<output>();
  std::shared_ptr<spdlog::details::thread_pool> pool_;
  std::shared_ptr<spdlog::async_logger> sink_;
};

} // namespace

std::shared_ptr<logger> make_spdlog_logger(std::string prefix, log_level level) {
  if (!prefix.empty())
    prefix += ' ';
  return std::make_shared<spdlog_logger>(std::move(prefix), level);
}

} // namespace caucus
