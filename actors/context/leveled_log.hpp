#pragma once

#include "base/log.hpp"
#include "base/one_line.hpp"

#include <atomic>
#include <memory>
#include <utility>

namespace caucus {

/// Passes lines of at least its level on to another logger, whose own filter still applies.
/// Operators change the level while the node runs. Thread-safe.
class leveled_log final : public logger {
public:
  explicit leveled_log(std::shared_ptr<logger> to, log_level least = log_level::info)
    : to_{std::move(to)}, least_{least} {}

  /// Returns `to` itself if it is a `leveled_log`, so that all its writers share one level.
  static std::shared_ptr<leveled_log> around(const std::shared_ptr<logger>& to) {
    auto same = std::dynamic_pointer_cast<leveled_log>(to);
    return same ? same : std::make_shared<leveled_log>(to);
  }

  [[nodiscard]] bool enabled(log_level x) const noexcept override {
    return x >= least_ && to_->enabled(x);
  }
  void write(log_level x, std::string_view line) override {
    to_->write(x, on_one_line(line)); // Names of groups and clusters are the users' texts.
  }

  /// @returns the previous level.
  log_level set_least(log_level x) noexcept { return least_.exchange(x); }

private:
  const std::shared_ptr<logger> to_;
  std::atomic<log_level> least_;
};

} // namespace caucus
