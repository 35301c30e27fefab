#pragma once

#include <cstdint>
#include <set>

namespace caucus {

/// Of commands numbered 1, 2, 3, …: up to which one all have their answer. Nearly always they get
/// them in order.
class answered_commands {
public:
  [[nodiscard]] uint64_t upto() const noexcept { return upto_; }

  void add(uint64_t number) {
    if (number != upto_ + 1) {
      beyond_.insert(number);
      return;
    }
    for (++upto_; !beyond_.empty() && *beyond_.begin() == upto_ + 1; ++upto_)
      beyond_.erase(beyond_.begin());
  }

private:
  uint64_t upto_ = 0;
  std::set<uint64_t> beyond_;
};

} // namespace caucus
