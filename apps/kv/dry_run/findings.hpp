#pragma once

#include "apps/kv/store_options.hpp"

namespace kv {

/// What a dry run has found, as sentences.
struct findings {
  std::vector<std::string> obstacles;   ///< The move would fail, or lock somebody out.
  std::vector<std::string> differences; ///< The store would behave differently from etcd.
  std::vector<std::string> unchecked;
};

/// Checks the node's TLS files, and the certificates of clients in these files.
void check_certificates(const store_options& options, const std::vector<std::string>& client_files,
                        findings& found);

/// Reads the snapshot as an import would, and compares it with the options.
void check_snapshot(const store_options& options, findings& found);

} // namespace kv
