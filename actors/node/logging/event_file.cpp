#include "actors/node/logging/event_file.hpp"

#include "persistence/disk/descriptors.hpp"
#include "persistence/disk/size_signal.hpp"
#include "raft/core_status.hpp"

#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <cstring>
#include <fcntl.h>
#include <mutex>
#include <pthread.h>
#include <thread>
#include <unistd.h>
#include <utility>

namespace caucus {

namespace {

constexpr uint64_t file_bytes_max = uint64_t{64} << 20;
/// Of lines that a hanging disk keeps waiting; more are lost.
constexpr size_t waiting_bytes_max = size_t{1} << 20;

/// What write(2) has taken stays when the process is killed.
class event_file final : public event_log {
public:
  event_file(std::string path, node_id self, std::shared_ptr<logger> log)
    : path_{std::move(path)}, self_{self}, log_{std::move(log)} {
    open();
  }
  ~event_file() override {
    thread_.request_stop();
    thread_.join();
    close();
  }

  [[nodiscard]] bool is_open() const { return fd_ >= 0; }

  void role_changed(std::string_view group, const raft::soft_state& now) override {
    {
      const std::lock_guard guard{mutex_};
      if (now.role == raft::role::leader || waiting_.size() < waiting_bytes_max)
        add_line(group, now);
      else if (!std::exchange(has_lost_, true))
        log_->error("event=event_log_failed reason=\"its disk accepts no writes: lines are lost\"");
    }
    // Whoever stops leading, perhaps because this disk hangs, has callers who wait to hear it.
    if (now.role == raft::role::leader)
      write_waiting();
    else
      changed_.notify_one();
  }

private:
  void add_line(std::string_view group, const raft::soft_state& now) {
    const auto wall = std::chrono::system_clock::now().time_since_epoch();
    const auto wall_us = std::chrono::duration_cast<std::chrono::microseconds>(wall).count();
    waiting_.append("{\"time_us\":").append(std::to_string(wall_us));
    waiting_.append(",\"node\":").append(std::to_string(self_.value()));
    waiting_.append(",\"group\":\"").append(group).append("\",\"role\":\"");
    waiting_.append(to_string(now.role)).append("\",\"term\":");
    waiting_.append(std::to_string(now.term.value())).append(",\"leader\":");
    waiting_.append(std::to_string(now.leader.value())).append("}\n");
  }

  /// Writes all that waits before it ends.
  void run(const std::stop_token& stopped) {
    ::pthread_setname_np(::pthread_self(), "caucus.events");
    std::unique_lock guard{mutex_};
    while (changed_.wait(guard, stopped, [this] { return !waiting_.empty(); })) {
      guard.unlock();
      write_waiting();
      guard.lock();
    }
  }

  void write_waiting() {
    const std::lock_guard file_guard{file_mutex_}; // First: lines stay in their order.
    std::string lines;
    {
      const std::lock_guard guard{mutex_};
      lines.swap(waiting_);
    }
    if (lines.empty())
      return;
    if (bytes_ + lines.size() > file_bytes_max) {
      close();
      ::rename(path_.c_str(), (path_ + ".1").c_str());
      open();
    }
    const int number = persistence::without_size_signal([&] {
      const auto written = ::write(fd_, lines.data(), lines.size());
      if (written == static_cast<ssize_t>(lines.size()))
        return 0;
      return written < 0 ? errno : ENOSPC; // A part is written where the room ends.
    });
    if (number != 0)
      log_->error("event=event_log_failed reason=\"" + std::string{std::strerror(number)} + "\"");
    bytes_ += lines.size();
  }

  void open() {
    fd_ = persistence::above_standard(
      ::open(path_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
    const auto end = fd_ < 0 ? 0 : ::lseek(fd_, 0, SEEK_END);
    bytes_ = end < 0 ? 0 : static_cast<uint64_t>(end);
  }
  void close() const {
    if (fd_ >= 0)
      ::close(fd_);
  }

  std::string path_;
  node_id self_;
  std::shared_ptr<logger> log_;
  std::mutex file_mutex_; ///< Guards the file; taken before the other.
  int fd_ = -1;
  uint64_t bytes_ = 0;
  std::mutex mutex_; ///< Guards what follows.
  std::condition_variable_any changed_;
  std::string waiting_; ///< Lines that aren't written yet.
  bool has_lost_ = false;
  std::jthread thread_{[this](const std::stop_token& stopped) { run(stopped); }};
};

} // namespace

result<std::unique_ptr<event_log>> open_event_file(std::string path, node_id self,
                                                   std::shared_ptr<logger> log) {
  auto opened = std::make_unique<event_file>(path, self, std::move(log));
  if (!opened->is_open())
    return error{errc::io_failed, "can't open " + path + ": " + std::strerror(errno)};
  return std::unique_ptr<event_log>{std::move(opened)};
}

} // namespace caucus
