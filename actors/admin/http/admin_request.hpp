#pragma once

#include "caucus/http.hpp"

#include <charconv>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace caucus {

/// A request for one of the node's own pages. Copies refer to the same request, so a handler can
/// keep one and respond later from any thread.
struct admin_request {
  http::exchange_ptr exchange;
  std::string name{};    ///< The decoded segment that matched `*`, such as a group's name.
  bool is_local = false; ///< Respond from local knowledge, without querying other nodes.

  [[nodiscard]] const http::request& http_request() const noexcept { return exchange->asked(); }
  /// Returns a decoded query parameter, or an empty string if it is missing.
  [[nodiscard]] std::string parameter(std::string_view wanted) const {
    for (auto& [key, value] : http::parameters_of(http_request().query))
      if (key == wanted)
        return value;
    return {};
  }
  /// The parameter `limit`, or `by_default` if it is missing. Nothing if it isn't a number.
  [[nodiscard]] std::optional<uint64_t> limit(uint64_t by_default) const {
    const auto digits = parameter("limit");
    const auto* const end = digits.data() + digits.size();
    uint64_t number = by_default;
    const auto [read, status] = std::from_chars(digits.data(), end, number);
    return digits.empty() || (read == end && status == std::errc{}) ? std::optional{number}
                                                                    : std::nullopt;
  }
  /// Responds, with headers that forbid caching.
  void answer(http::response response) const {
    response.headers.emplace_back("X-Content-Type-Options", "nosniff");
    response.headers.emplace_back("Cache-Control", "no-store");
    exchange->answer(std::move(response));
  }
};

/// Runs on the thread of the HTTP server or of the client connections, and must not block.
using page_handler = std::function<void(const admin_request&)>;

} // namespace caucus
