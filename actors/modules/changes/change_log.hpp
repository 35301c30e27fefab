#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

namespace caucus {

/// The hashes of the names of the actors that have executed a command. The actor of a plain group
/// has the hash 0. No value: any actor may have.
using changed_actors = std::optional<std::vector<uint32_t>>;

/// Which of a replica's actors have changed lately, for subscriptions. It isn't replicated: a
/// replica that can't tell says so, and the subscribers' queries are all run again.
class change_log {
public:
  static constexpr size_t changes_max = 4096;

  /// It will know the changes after this index.
  explicit change_log(uint64_t index) : complete_after_{index} {}

  void add(uint64_t index, uint32_t name_hash) {
    if (changes_.size() == changes_max) {
      complete_after_ = std::max(complete_after_, changes_.front().index);
      changes_.pop_front();
    }
    changes_.push_back({index, name_hash});
  }

  [[nodiscard]] changed_actors after(uint64_t index) const {
    if (index < complete_after_)
      return std::nullopt;
    std::vector<uint32_t> hashes;
    for (auto x = changes_.rbegin(); x != changes_.rend() && x->index > index; ++x)
      if (hashes.empty() || hashes.back() != x->name_hash)
        hashes.push_back(x->name_hash);
    return hashes;
  }

private:
  struct change {
    uint64_t index = 0;
    uint32_t name_hash = 0;
  };

  uint64_t complete_after_;
  std::deque<change> changes_;
};

} // namespace caucus
