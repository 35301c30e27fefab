#pragma once

#include <array>
#include <mutex>
#include <string>

namespace caucus {

/// Why security files can't be loaded again, other than those of the node's own TLS. Thread-safe.
class file_problems {
public:
  enum class source { tokens, program };

  /// An empty text says that the files can be loaded.
  void set(source of, std::string problem) {
    const std::lock_guard guard{mutex_};
    problems_.at(static_cast<size_t>(of)) = std::move(problem);
  }

  void append_to(std::string& text) const {
    const std::lock_guard guard{mutex_};
    for (const auto& problem : problems_)
      text.append(text.empty() || problem.empty() ? "" : "; ").append(problem);
  }

private:
  mutable std::mutex mutex_;
  std::array<std::string, 2> problems_;
};

} // namespace caucus
