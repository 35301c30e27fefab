#pragma once

#include "apps/serving/whole_number.hpp"

#include <cstdint>
#include <optional>
#include <string_view>

namespace kv::port {

/// Checks that an HTTP/2 request has only one reading (RFC 9113, sections 8.1.1, 8.2.2 and 8.3).
/// nghttp2's own checks are off, because they refuse etcd's client.
class request_framing {
public:
  void add_header(std::string_view name, std::string_view value) {
    if (name == ":method")
      ++methods_;
    else if (name == ":path")
      ++paths_;
    else if (name == "content-length")
      add_length(value);
    else if (name == "transfer-encoding")
      is_broken_ = true;
  }

  void add_data(size_t bytes) { received_ += bytes; }
  /// Only trailers, which end the request, may follow the first block of headers.
  void add_later_headers(bool ends_request) { is_broken_ = is_broken_ || !ends_request; }

  [[nodiscard]] bool has_stated_length() const { return stated_.has_value(); }

  [[nodiscard]] bool is_malformed(bool has_ended) const {
    return is_broken_ || methods_ != 1 || paths_ != 1
           || (stated_ && (has_ended ? received_ != *stated_ : received_ > *stated_));
  }

private:
  void add_length(std::string_view digits) {
    const auto length = serving::parse_whole_number<uint64_t>(digits);
    is_broken_ = is_broken_ || !length || (stated_ && stated_ != length);
    stated_ = length.value_or(0);
  }

  std::optional<uint64_t> stated_;
  uint64_t received_ = 0;
  unsigned methods_ = 0;
  unsigned paths_ = 0;
  bool is_broken_ = false;
};

} // namespace kv::port
