#pragma once

#include "base/recent_map.hpp"

#include <memory>
#include <mutex>

namespace caucus::gateway {

/// The memory for a node's large pages of search results, from the request until they are sent. A
/// page's size is predicted from the last one of its sort. Thread-safe.
class page_budget : public std::enable_shared_from_this<page_budget> {
public:
  class reservation {
  public:
    reservation(std::shared_ptr<page_budget> of, std::string sort, size_t bytes)
      : of_{std::move(of)}, sort_{std::move(sort)}, bytes_{bytes} {}
    ~reservation();
    reservation(const reservation&) = delete;
    reservation& operator=(const reservation&) = delete;

    /// From now on only the page itself takes memory.
    void note_page(size_t items, size_t bytes);

  private:
    const std::shared_ptr<page_budget> of_;
    const std::string sort_;
    size_t bytes_;
  };

  /// `sort` names the kind and the query. Null if the page has to wait.
  std::shared_ptr<reservation> try_reserve(const std::string& sort, size_t items);

private:
  static constexpr size_t sorts_kept = 1024;

  std::mutex mutex_;
  size_t bytes_ = 0;
  recent_map<size_t> item_bytes_{sorts_kept}; ///< By sort.
};

} // namespace caucus::gateway
