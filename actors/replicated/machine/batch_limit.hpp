#pragma once

#include "caucus/messages.hpp"

#include <algorithm>
#include <vector>

namespace caucus {

/// How many requests a client sends in one message. A node takes none of a batch that is longer
/// than its limits, or has something that it can't read: smaller ones bring the others through.
/// Then they grow again.
class batch_limit {
public:
  static constexpr size_t at_most = 128;

  [[nodiscard]] size_t commands() const noexcept { return commands_; }

  /// What a batch was told, each of its requests.
  void on_answers(const std::vector<outcome>& told) {
    const auto is_too_large = [](const outcome& x) { return x.reason == errc::proposal_too_large; };
    const auto is_unreadable = [](const outcome& x) { return x.reason == errc::invalid_proposal; };
    const bool is_refused = std::all_of(told.begin(), told.end(), is_too_large)
                            || std::any_of(told.begin(), told.end(), is_unreadable);
    if (told.size() > 1 && is_refused) // Others as long may be under way: they count once.
      commands_ = std::min(commands_, told.size() / 2);
    else if (told.size() >= commands_)
      commands_ = std::min(commands_ + 1, at_most);
  }

private:
  size_t commands_ = at_most;
};

} // namespace caucus
