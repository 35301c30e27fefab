#pragma once

#include "caucus/options.hpp"

namespace kv {

/// Whether the node has `--peer-cert-allowed-cn` or `--peer-cert-allowed-hostname`.
inline bool lists_allowed_peers(const caucus::node_options& options) {
  return !options.tls_allowed_names.empty() || !options.tls_allowed_hosts.empty();
}

} // namespace kv
