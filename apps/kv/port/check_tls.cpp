#include "apps/kv/port/check_tls.hpp"

#include "apps/kv/port/tls_server.hpp"

namespace kv {

caucus::result<void> check_client_tls(const client_tls_options& options) {
  if (options.cert_file.empty() && options.key_file.empty())
    return {};
  return port::tls_server{options}.load();
}

} // namespace kv
