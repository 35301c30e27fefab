#pragma once

#include <caf/abstract_actor.hpp>
#include <caf/actor_cast.hpp>

#include <map>
#include <memory>
#include <mutex>
#include <ranges>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// Counts the actors of a node that are still alive, so that a stop can wait for the last of them.
/// Thread-safe.
class actor_census {
public:
  /// Of actors that block only with the application's code or a crowded CPU.
  static constexpr std::string_view anybody = "anybody";

  /// A stop that has to wait for this actor reports `description`.
  template <class Handle>
  void add(const Handle& who, std::string_view description = anybody) {
    {
      const std::lock_guard guard{alive_->mutex};
      ++alive_->count[std::string{description}];
    }
    who->attach_functor([alive = alive_, what = std::string{description}] {
      const std::lock_guard leaving{alive->mutex};
      if (const auto found = alive->count.find(what); --found->second == 0)
        alive->count.erase(found);
    });
  }
  [[nodiscard]] bool is_empty() const {
    const std::lock_guard guard{alive_->mutex};
    return alive_->count.empty();
  }
  [[nodiscard]] std::vector<std::string> left() const {
    const std::lock_guard guard{alive_->mutex};
    return alive_->count | std::views::keys | std::ranges::to<std::vector>();
  }

private:
  struct living {
    std::mutex mutex;
    std::map<std::string, size_t> count; ///< By `description`.
  };

  std::shared_ptr<living> alive_ = std::make_shared<living>(); ///< The last may outlive the node.
};

} // namespace caucus
