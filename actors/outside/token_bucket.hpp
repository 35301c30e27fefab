#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

namespace caucus::outside {

/// Limits a rate. It begins full.
class token_bucket {
public:
  /// Adds the tokens for the time that has passed, and returns how many can be taken.
  uint64_t refill(int64_t now_ns, double per_second, double capacity) {
    const auto passed_ns = std::max<int64_t>(now_ns - refilled_ns_.value_or(0), 0);
    tokens_ = refilled_ns_
                ? std::min(capacity, tokens_ + static_cast<double>(passed_ns) / 1e9 * per_second)
                : capacity;
    refilled_ns_ = std::max(now_ns, refilled_ns_.value_or(now_ns));
    return static_cast<uint64_t>(std::max(tokens_, 0.0));
  }
  void take(uint64_t count) { tokens_ = std::max(tokens_ - static_cast<double>(count), 0.0); }

private:
  double tokens_ = 0;
  std::optional<int64_t> refilled_ns_;
};

} // namespace caucus::outside
