#pragma once

#include "membership/configuration.hpp"

#include <map>
#include <mutex>
#include <string>
#include <utility>

namespace caucus {

/// The newest committed members of this node's groups, until they are reported to the catalog.
/// Thread-safe.
class member_news {
public:
  struct item {
    uint64_t generation = 0;
    membership::numbered_configuration committed;
  };
  using by_name = std::map<std::string, item>;

  void tell(const std::string& group, item x) {
    const std::lock_guard guard{mutex_};
    all_.insert_or_assign(group, std::move(x));
  }
  /// Returns items that haven't been reported yet. A newer item for the same group wins.
  void put_back(by_name taken) {
    const std::lock_guard guard{mutex_};
    for (auto& [group, x] : all_)
      taken.insert_or_assign(group, std::move(x));
    all_.swap(taken);
  }
  by_name take() {
    const std::lock_guard guard{mutex_};
    return std::exchange(all_, {});
  }

private:
  std::mutex mutex_;
  by_name all_;
};

} // namespace caucus
