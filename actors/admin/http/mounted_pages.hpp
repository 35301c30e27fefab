#pragma once

#include "base/result.hpp"
#include "caucus/http.hpp"
#include "caucus/page_access.hpp"

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

namespace caucus {

/// The program's own HTTP handlers on the node's port, by path. Thread-safe.
class mounted_pages {
public:
  /// The path may contain letters, digits and `-._~` between slashes. A trailing slash is ignored.
  result<void> add(const std::string& path, http::request_handler handler,
                   page_access access = page_access::operators);
  /// Waits until the handler has finished, and destroys it. A handler that removes itself is
  /// destroyed when it returns.
  result<void> remove(const std::string& path);
  /// Removes all handlers and rejects new ones. Doesn't wait for a running handler.
  void close();
  /// Returns the path of the running handler, or an empty string if none is running.
  [[nodiscard]] std::string running() const;

  /// Calls the handler with the longest path that equals or contains the request's path. Returns
  /// false if there is none.
  bool serve(const http::exchange_ptr& exchange) const;
  [[nodiscard]] std::vector<std::string> paths() const;
  /// `operators` if no handler has the path.
  [[nodiscard]] page_access access_to(std::string_view path) const;

private:
  class page;

  [[nodiscard]] std::pair<std::string, std::shared_ptr<page>> find(std::string_view path) const;

  mutable std::mutex mutex_; ///< Never held while a handler runs.
  std::map<std::string, std::shared_ptr<page>, std::less<>> pages_;
  bool is_closed_ = false;
  mutable std::string running_;
  /// Serializes the handlers, which the node's port and the `--admin` port call from different
  /// threads.
  mutable std::mutex handler_mutex_;
};

} // namespace caucus
