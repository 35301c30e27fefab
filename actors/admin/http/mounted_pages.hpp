#pragma once

#include "base/result.hpp"
#include "caucus/http.hpp"

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

namespace caucus {

/// What the program answers itself on its node's port, by path. Thread-safe.
class mounted_pages {
public:
  /// Checks the path: letters, digits and `-._~` between slashes. A slash at its end means nothing.
  result<void> add(const std::string& path, http::request_handler handler);
  /// Once this returns the handler isn't running and is gone, but for one that removes itself: it
  /// goes when it has returned.
  result<void> remove(const std::string& path);
  /// Removes all for good. Doesn't wait for one that runs.
  void close();
  /// The path of the handler that runs; empty: none does.
  [[nodiscard]] std::string running() const;

  /// The longest path wins that the request's path is, or is below. False: there is none.
  bool serve(const http::exchange_ptr& x) const;
  [[nodiscard]] std::vector<std::string> paths() const;

private:
  class page;

  [[nodiscard]] std::pair<std::string, std::shared_ptr<page>> find(std::string_view path) const;

  mutable std::mutex mutex_; ///< Never held while a handler runs.
  std::map<std::string, std::shared_ptr<page>, std::less<>> pages_;
  bool is_closed_ = false;
  mutable std::string running_;
  /// Held while a handler runs: two never run at once, although `--admin` has a thread of its own.
  mutable std::mutex turn_;
};

} // namespace caucus
