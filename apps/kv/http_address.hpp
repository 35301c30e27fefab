#pragma once

#include "base/endpoint.hpp"

#include <strings.h>

namespace kv {

/// Reads `HOST:PORT`, also in the form `http://HOST:PORT/`, which etcd's options have.
inline caucus::result<caucus::endpoint> parse_http_address(std::string_view text) {
  constexpr std::string_view scheme = "http://";
  if (text.size() >= scheme.size() && ::strncasecmp(text.data(), scheme.data(), scheme.size()) == 0)
    text.remove_prefix(scheme.size());
  if (text.ends_with('/'))
    text.remove_suffix(1);
  return caucus::parse_endpoint(text);
}

} // namespace kv
