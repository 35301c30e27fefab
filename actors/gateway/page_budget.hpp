#pragma once

#include "base/recent_map.hpp"

#include <memory>
#include <mutex>

namespace caucus::gateway {

/// The memory for a node's large pages of search results, from the request until they are sent. A
/// page's size is predicted from earlier pages of the same query. Thread-safe.
class page_budget : public std::enable_shared_from_this<page_budget> {
public:
  class reservation {
  public:
    reservation(std::shared_ptr<page_budget> of, std::string query, size_t bytes)
      : of_{std::move(of)}, query_{std::move(query)}, bytes_{bytes} {}
    ~reservation();
    reservation(const reservation&) = delete;
    reservation& operator=(const reservation&) = delete;

    /// From now on only the page itself takes memory.
    void note_page(size_t items, size_t bytes);

  private:
    const std::shared_ptr<page_budget> of_;
    const std::string query_;
    size_t bytes_;
  };

  /// `query` names the kind, the index and the message. Null if the page has to wait.
  std::shared_ptr<reservation> try_reserve(const std::string& query, size_t items);

private:
  static constexpr size_t queries_kept = 1024;

  std::mutex mutex_;
  size_t bytes_ = 0;
  recent_map<size_t> item_bytes_{queries_kept}; ///< By query.
};

} // namespace caucus::gateway
