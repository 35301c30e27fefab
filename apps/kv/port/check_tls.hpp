#pragma once

#include "apps/kv/port/port_options.hpp"
#include "base/result.hpp"

namespace kv {

/// Reads the files and checks the settings, as opening an encrypted port does. The error names the
/// option, the file and the cause. Succeeds if there is neither a certificate nor a key.
caucus::result<void> check_client_tls(const client_tls_options& options);

} // namespace kv
