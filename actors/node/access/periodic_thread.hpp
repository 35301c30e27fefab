#pragma once

#include "base/log.hpp"
#include "base/one_line.hpp"

#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>

namespace caucus {

/// Runs a task twice a second, for work that may wait for the disk.
class periodic_thread {
public:
  void start(const char* name, std::shared_ptr<logger> log, std::function<void()> task) {
    thread_ = std::jthread{[log = std::move(log),
                            task = std::move(task)](const std::stop_token& stopped) {
      constexpr std::chrono::milliseconds interval{500};
      std::mutex mutex;
      std::unique_lock guard{mutex};
      std::condition_variable_any never;
      while (!never.wait_for(guard, stopped, interval, [&] { return stopped.stop_requested(); })) {
        try {
          task();
        } catch (const std::exception& failed) { // Such as a lack of memory.
          log->warning("event=reload_failed reason=\"" + on_one_line(failed.what()) + "\"");
        }
      }
    }};
    ::pthread_setname_np(thread_.native_handle(), name);
  }
  void stop() { thread_ = {}; }

private:
  std::jthread thread_;
};

} // namespace caucus
