#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace caucus::messaging {

/// Finds the actors that send most of a queue's messages, in bounded memory. This is the algorithm
/// of Misra and Gries, so a count may be too low, but is never too high.
class heavy_senders {
public:
  /// Returns the sender's count.
  uint64_t add(const std::string& sender) {
    if (counts_.size() < senders_max || counts_.contains(sender))
      return ++counts_[sender];
    for (auto next = counts_.begin(); next != counts_.end();)
      next = --next->second == 0 ? counts_.erase(next) : std::next(next);
    return 0;
  }
  void forget(const std::string& sender) { counts_.erase(sender); }

  template <class F>
  friend auto inspect(F& f, heavy_senders& x) {
    return f(x.counts_);
  }

private:
  static constexpr size_t senders_max = 64;

  std::map<std::string, uint64_t> counts_;
};

} // namespace caucus::messaging
