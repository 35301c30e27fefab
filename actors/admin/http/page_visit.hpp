#pragma once

#include "caucus/http.hpp"

#include <functional>
#include <string>
#include <string_view>

namespace caucus {

/// A request for one of a node's own pages. Copies are the same request: who can't answer at once
/// keeps one, and answers later from any thread.
struct page_visit {
  http::exchange_ptr exchange;
  std::string name{};    ///< What stands for `*` in the page's path, decoded: a group's name.
  bool is_local = false; ///< The page tells only what this node knows itself: it asks no other.

  [[nodiscard]] const http::request& asked() const noexcept { return exchange->asked(); }
  /// Of the query, decoded; empty if it isn't there.
  [[nodiscard]] std::string parameter(std::string_view called) const {
    for (auto& [key, value] : http::parameters_of(asked().query))
      if (key == called)
        return value;
    return {};
  }
  /// For whoever asks now: nobody may keep it.
  void answer(http::response x) const {
    x.headers.emplace_back("X-Content-Type-Options", "nosniff");
    x.headers.emplace_back("Cache-Control", "no-store");
    exchange->answer(std::move(x));
  }
};

/// On the thread of the port's HTTP server, or of its clients: it mustn't wait for anything.
using page_handler = std::function<void(const page_visit&)>;

} // namespace caucus
