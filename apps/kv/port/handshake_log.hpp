#pragma once

#include <chrono>
#include <iostream>
#include <string>
#include <utility>

namespace kv::port {

/// Reports failed TLS handshakes, at a rate that no client can raise. Not thread-safe.
class handshake_log {
public:
  using clock = std::chrono::steady_clock;
  static constexpr size_t lines_max = 10;
  static constexpr std::chrono::seconds period{10};

  explicit handshake_log(std::ostream& out = std::cerr) : out_{out} {}

  void report(const std::string& peer, const std::string& cause, clock::time_point now) {
    if (now >= period_end_) {
      period_end_ = now + period;
      lines_ = 0;
    }
    if (++lines_ > lines_max) {
      ++omitted_;
      return;
    }
    auto line = "caucus-kv: the TLS handshake with the client " + peer + " has failed: " + cause;
    if (omitted_ > 0)
      line += " (" + std::to_string(std::exchange(omitted_, 0)) + " earlier ones weren't logged)";
    out_ << line + "\n";
  }

private:
  std::ostream& out_;
  clock::time_point period_end_ = clock::time_point::min();
  size_t lines_ = 0; ///< In the current period.
  size_t omitted_ = 0;
};

} // namespace kv::port
