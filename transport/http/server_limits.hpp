#pragma once

#include <chrono>
#include <string_view>

namespace caucus::http {

/// Beyond these a request is refused at once.
struct server_limits {
  size_t connections_max = 20'000;
  size_t header_bytes_max = size_t{16} << 10;
  size_t body_bytes_max = size_t{2} << 20;
  /// A path with this end, unless it is empty, takes bodies of up to `upload_bytes_max`.
  std::string_view upload_suffix{};
  size_t upload_bytes_max = 0;
  size_t partial_bytes_max = size_t{16} << 20; ///< Of all requests that come in parts, together.
  /// For all requests with an incomplete header. A header mostly arrives in one piece, so few
  /// clients count here.
  size_t partial_headers_max = size_t{4} << 20;
  /// Of all answers and streams together. Beyond it, the clients that have been behind for longest
  /// lose their connections.
  size_t unsent_bytes_max = size_t{256} << 20;
  std::chrono::seconds idle_max{120};   ///< Between requests.
  std::chrono::seconds request_max{30}; ///< To receive a request, or to send an answer.
};

} // namespace caucus::http
