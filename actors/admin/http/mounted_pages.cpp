#include "actors/admin/http/mounted_pages.hpp"

#include "actors/call/visitor.hpp"
#include "actors/users/session.hpp"
#include "actors/workers/thrown.hpp"

#include <algorithm>
#include <atomic>
#include <utility>

namespace caucus {

namespace {

bool is_at_or_below(std::string_view path, std::string_view prefix) {
  return path.starts_with(prefix) && (path.size() == prefix.size() || path[prefix.size()] == '/');
}

/// Validates a mount path and strips a trailing slash. Rejects paths that a client would
/// percent-encode or normalize, because no request would match them.
result<std::string> checked_path(std::string path) {
  const auto refuse = [&path](const std::string& reason) {
    return error{errc::invalid_argument, "can't serve HTTP at '" + path + "': " + reason};
  };
  if (!path.starts_with('/'))
    return refuse("a path begins with a slash");
  if (path == "/")
    return refuse("this page is the node's own");
  if (path.ends_with('/'))
    path.pop_back();
  for (size_t start = 0; start < path.size();) {
    const auto end = std::min(path.find('/', start + 1), path.size());
    const auto segment = std::string_view{path}.substr(start + 1, end - start - 1);
    if (segment.empty() || segment == "." || segment == ".."
        || http::to_percent(segment) != segment)
      return refuse("between its slashes it has letters, digits and -._~ only, as in /shop/v1");
    start = end;
  }
  for (const std::string_view own : {"/livez", "/readyz", "/metrics", "/v1"})
    if (is_at_or_below(path, own))
      return refuse("this page is the node's own");
  return path;
}

} // namespace

/// One mounted handler. The mutex is held while the handler runs, so that `remove` waits for it.
class mounted_pages::page {
public:
  page(http::request_handler handler, page_access open_to)
    : access{open_to}, handler_{std::move(handler)} {}

  const page_access access;

  /// Returns false if the handler has been removed.
  bool serve(const http::exchange_ptr& exchange) {
    const std::lock_guard guard{mutex_};
    if (is_removed_)
      return false;
    is_running_ = true;
    try {
      handler_(exchange);
    } catch (...) {
      const auto cause = user_of(*exchange).is_trusted ? ": " + describe_thrown() : "";
      exchange->answer({.status = 500,
                        .type = "text/plain; charset=utf-8",
                        .body = "the handler failed" + cause + "\n",
                        .headers = {{"X-Content-Type-Options", "nosniff"}}});
    }
    is_running_ = false;
    if (is_removed_)
      handler_ = nullptr;
    return true;
  }

  /// Prevents further calls without waiting. The handler is destroyed with the last reference to
  /// this page.
  void retire() { is_removed_ = true; }

  void remove() {
    retire();
    const std::lock_guard guard{mutex_};
    if (!is_running_)
      handler_ = nullptr;
  }

private:
  std::recursive_mutex mutex_; ///< Recursive, because a handler may remove itself.
  http::request_handler handler_;
  bool is_running_ = false;
  std::atomic<bool> is_removed_{false};
};

result<void> mounted_pages::add(const std::string& path, http::request_handler handler,
                                page_access access) {
  auto checked = checked_path(path);
  if (!checked)
    return std::move(checked).reason();
  const std::lock_guard guard{mutex_};
  if (is_closed_)
    return error{errc::stopping, "can't serve HTTP at '" + path + "': the node is stopped"};
  if (pages_.contains(*checked))
    return error{errc::already_exists, "can't serve HTTP at '" + path
                                         + "': the program has a handler there; remove that one "
                                           "first"};
  pages_.emplace(*std::move(checked), std::make_shared<page>(std::move(handler), access));
  return {};
}

result<void> mounted_pages::remove(const std::string& path) {
  const auto checked = checked_path(path);
  if (!checked)
    return checked.reason();
  std::shared_ptr<page> removed;
  {
    const std::lock_guard guard{mutex_};
    const auto found = pages_.find(*checked);
    if (found == pages_.end())
      return error{errc::not_found, "there is no HTTP handler at '" + path + "'"};
    removed = std::move(found->second);
    pages_.erase(found);
  }
  removed->remove();
  return {};
}

void mounted_pages::close() {
  std::map<std::string, std::shared_ptr<page>, std::less<>> removed;
  {
    const std::lock_guard guard{mutex_};
    is_closed_ = true;
    removed.swap(pages_);
  }
  for (const auto& [path, mounted] : removed)
    mounted->retire();
}

bool mounted_pages::serve(const http::exchange_ptr& exchange) const {
  const auto [path, found] = find(exchange->asked().path);
  if (!found)
    return false;
  // Check again: a stricter page may have replaced the one that the access gate saw.
  if (const auto& user = user_of(*exchange);
      !user.is_trusted
      && found->access < (user.is_signed_in() ? page_access::users : page_access::everybody))
    return false;
  const std::lock_guard serialized{handler_mutex_};
  const auto set_running = [this](std::string running) {
    const std::lock_guard guard{mutex_};
    running_ = std::move(running);
  };
  set_running(path);
  const bool is_served = found->serve(exchange);
  set_running({});
  return is_served;
}

page_access mounted_pages::access_to(std::string_view path) const {
  const auto found = find(path).second;
  // A handler that decodes the path could otherwise serve what a stricter page below it covers.
  const auto decoded = find(http::from_percent(path).value_or("")).second;
  return found && decoded ? std::min(found->access, decoded->access) : page_access::operators;
}

const end_user& user_of(const http::exchange& request) {
  if (const auto* caller = users::caller_of(request))
    return *caller;
  const auto* session = users::visitor_of(request);
  return session != nullptr ? session->user : trusted_sender();
}

std::string mounted_pages::running() const {
  const std::lock_guard guard{mutex_};
  return running_;
}

std::vector<std::string> mounted_pages::paths() const {
  const std::lock_guard guard{mutex_};
  std::vector<std::string> all;
  for (const auto& [path, mounted] : pages_)
    all.push_back(path);
  return all;
}

std::pair<std::string, std::shared_ptr<mounted_pages::page>>
mounted_pages::find(std::string_view path) const {
  const std::lock_guard guard{mutex_};
  std::pair<std::string, std::shared_ptr<page>> longest;
  for (const auto& mounted : pages_) // In sorted order, the last match is the longest.
    if (is_at_or_below(path, mounted.first))
      longest = mounted;
  return longest;
}

} // namespace caucus
