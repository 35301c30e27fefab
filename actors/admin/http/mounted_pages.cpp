#include "actors/admin/http/mounted_pages.hpp"

#include "actors/workers/thrown.hpp"

#include <algorithm>
#include <atomic>
#include <utility>

namespace caucus {

namespace {

bool is_at_or_below(std::string_view path, std::string_view top) {
  return path.starts_with(top) && (path.size() == top.size() || path[top.size()] == '/');
}

/// As clients send it: what would have to be encoded, or is resolved by them, can't be mounted.
result<std::string> checked_path(std::string path) {
  const auto refuse = [&path](const std::string& why) {
    return error{errc::invalid_argument, "can't serve HTTP at '" + path + "': " + why};
  };
  if (!path.starts_with('/'))
    return refuse("a path begins with a slash");
  if (path == "/")
    return refuse("this page is the node's own");
  if (path.ends_with('/'))
    path.pop_back();
  for (size_t at = 0; at < path.size();) {
    const auto end = std::min(path.find('/', at + 1), path.size());
    const auto part = std::string_view{path}.substr(at + 1, end - at - 1);
    if (part.empty() || part == "." || part == ".." || http::to_percent(part) != part)
      return refuse("between its slashes it has letters, digits and -._~ only, as in /shop/v1");
    at = end;
  }
  for (const std::string_view own : {"/livez", "/readyz", "/metrics", "/v1"})
    if (is_at_or_below(path, own))
      return refuse("this page is the node's own");
  return path;
}

} // namespace

/// One handler. Its lock is held while it runs, so that whoever removes it waits for it.
class mounted_pages::page {
public:
  explicit page(http::request_handler handler) : handler_{std::move(handler)} {}

  /// False: it was removed meanwhile.
  bool serve(const http::exchange_ptr& x) {
    const std::lock_guard guard{mutex_};
    if (is_removed_)
      return false;
    is_running_ = true;
    try {
      handler_(x);
    } catch (...) {
      x->answer({.status = 500,
                 .type = "text/plain; charset=utf-8",
                 .body = "the handler failed: " + describe_thrown() + "\n",
                 .headers = {{"X-Content-Type-Options", "nosniff"}}});
    }
    is_running_ = false;
    if (is_removed_)
      handler_ = nullptr;
    return true;
  }

  /// It isn't called again. Whoever lets go of it last ends the handler.
  void retire() { is_removed_ = true; }

  void remove() {
    retire();
    const std::lock_guard guard{mutex_};
    if (!is_running_)
      handler_ = nullptr;
  }

private:
  std::recursive_mutex mutex_; ///< A handler may remove itself.
  http::request_handler handler_;
  bool is_running_ = false;
  std::atomic<bool> is_removed_{false};
};

result<void> mounted_pages::add(const std::string& path, http::request_handler handler) {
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
  pages_.emplace(*std::move(checked), std::make_shared<page>(std::move(handler)));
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
  for (const auto& [path, one] : removed)
    one->retire();
}

bool mounted_pages::serve(const http::exchange_ptr& x) const {
  const auto [path, found] = find(x->asked().path);
  if (!found)
    return false;
  const std::lock_guard turn{turn_};
  const auto note = [this](std::string running) {
    const std::lock_guard guard{mutex_};
    running_ = std::move(running);
  };
  note(path);
  const bool is_served = found->serve(x);
  note({});
  return is_served;
}

std::string mounted_pages::running() const {
  const std::lock_guard guard{mutex_};
  return running_;
}

std::vector<std::string> mounted_pages::paths() const {
  const std::lock_guard guard{mutex_};
  std::vector<std::string> all;
  for (const auto& [path, one] : pages_)
    all.push_back(path);
  return all;
}

std::pair<std::string, std::shared_ptr<mounted_pages::page>>
mounted_pages::find(std::string_view path) const {
  const std::lock_guard guard{mutex_};
  std::pair<std::string, std::shared_ptr<page>> longest;
  for (const auto& one : pages_) // A path comes before those that are below it.
    if (is_at_or_below(path, one.first))
      longest = one;
  return longest;
}

} // namespace caucus
