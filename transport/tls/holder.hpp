#pragma once

#include "base/ids.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace caucus::tls {

/// For whom a certificate of the cluster's authority was made. It says so in an alternative name
/// (SAN) of type URI: `caucus:node`, `caucus:node:3`, `caucus:client` or `caucus:caller`.
struct holder {
  enum class role { node, client, caller };

  role is = role::client;
  node_id id; ///< 0: any node.

  friend bool operator==(const holder&, const holder&) = default;
};

std::string to_uri(const holder& x);
/// Nothing if it is another URI.
std::optional<holder> parse_holder(std::string_view uri);

} // namespace caucus::tls
