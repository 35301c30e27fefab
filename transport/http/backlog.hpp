#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>

namespace caucus::http {

/// What the connections of one thread haven't sent yet. Its copies, for a server's other threads,
/// share the sum of the bytes.
class backlog {
public:
  explicit backlog(size_t threads = 1) : threads_{threads} {}

  /// One connection's part.
  struct place {
    size_t bytes = 0;
    uint64_t ticket = 0; ///< 0 unless its socket has been full since it has last sent everything.
  };

  void add(place& of, size_t bytes) {
    of.bytes += bytes;
    if (of.ticket != 0)
      count(bytes);
  }
  void remove(place& of, size_t bytes) {
    of.bytes -= bytes;
    if (of.ticket != 0)
      count(-bytes);
    if (of.ticket != 0 && of.bytes == 0)
      closers_.erase(std::exchange(of.ticket, 0));
  }
  /// The socket is full, so the connection's bytes count from now on. `close` must remove them.
  void note_behind(place& of, std::function<void()> close) {
    if (of.ticket != 0)
      return;
    closers_.emplace(of.ticket = ++last_ticket_, std::move(close));
    count(of.bytes);
  }
  /// Closes this thread's other connections while the server has more than `bytes_max`, and this
  /// thread more than its share of that. It begins with those that have been behind for longest.
  void make_room(const place& spared, size_t bytes_max) {
    while (spared.ticket != 0 && *bytes_ > bytes_max && own_bytes_ > bytes_max / threads_) {
      auto oldest = closers_.begin();
      if (oldest != closers_.end() && oldest->first == spared.ticket)
        ++oldest;
      if (oldest == closers_.end())
        return;
      closers_.extract(oldest).mapped()();
    }
  }

private:
  /// Unsigned: also for fewer bytes.
  void count(size_t more) {
    own_bytes_ += more;
    *bytes_ += more;
  }

  size_t threads_;
  size_t own_bytes_ = 0;
  std::shared_ptr<std::atomic<size_t>> bytes_ = std::make_shared<std::atomic<size_t>>();
  std::map<uint64_t, std::function<void()>> closers_; ///< By ticket.
  uint64_t last_ticket_ = 0;
};

} // namespace caucus::http
