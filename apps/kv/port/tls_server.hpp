#pragma once

#include "apps/kv/port/tls_files.hpp"
#include "transport/tls/channel.hpp"

namespace kv::port {

/// Makes the TLS layers of new connections, from files that may be renewed while the node runs.
/// Not thread-safe. It must outlive the handshakes, which run on its thread.
class tls_server {
public:
  explicit tls_server(client_tls_options options) : options_{std::move(options)} {}

  /// Reads the files for the first time.
  caucus::result<void> load();
  /// Reads the files that have changed, and makes a layer for a non-blocking socket.
  std::shared_ptr<caucus::tls::channel> accept(int socket);

private:
  /// Two files that are read together. While they can't be used, their last good contents stay.
  struct file_pair {
    std::string loaded;   ///< The version that is in use.
    std::string reported; ///< The last version whose error was logged.
  };

  caucus::result<void> load_context();
  caucus::result<void> load_authorities();
  void reload(file_pair& files, const std::string& version,
              caucus::result<void> (tls_server::*load_files)());
  [[nodiscard]] std::string context_version() const;
  [[nodiscard]] std::string authorities_version() const;
  static int verify_client(X509_STORE_CTX* shown, void* server);
  /// Returns OpenSSL's code for the verdict.
  [[nodiscard]] int judge(X509_STORE_CTX* shown) const;

  const client_tls_options options_;
  tls_context_ptr context_;
  std::shared_ptr<const client_authorities> authorities_;
  file_pair context_files_;
  file_pair authority_files_;
};

} // namespace kv::port
