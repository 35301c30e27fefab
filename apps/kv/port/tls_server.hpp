#pragma once

#include "apps/kv/port/tls_files.hpp"
#include "transport/tls/channel.hpp"

#include <mutex>

namespace kv::port {

/// Makes the TLS layers of new connections, from files that may be renewed while the node runs.
/// Thread-safe. It must outlive the handshakes.
class tls_server {
public:
  explicit tls_server(client_tls_options options) : options_{std::move(options)} {}

  /// Reads the files for the first time, if there are any. Call it before other threads use this
  /// object.
  caucus::result<void> load();
  /// Reads the files that have changed, and makes a layer for a non-blocking socket.
  std::shared_ptr<caucus::tls::channel> accept(int socket);

  /// Reads the files that have changed or have failed. Returns why some can't be used, once two
  /// calls in a row have found that: a renewal replaces one file after the other. Also reports an
  /// expired certificate.
  std::string check_files();

  /// Returns OpenSSL's code for the verdict on a client's certificate.
  [[nodiscard]] int judge(const caucus::tls::chain& shown) const;
  /// The user that this certificate would be on a client port. Empty if there is none.
  [[nodiscard]] std::string user_of(const caucus::tls::chain& shown) const;

private:
  /// Two files that are read together. While they can't be used, their last good contents stay.
  struct file_pair {
    std::string version; ///< At the last attempt to read them.
    std::string problem; ///< Why that has failed.
  };

  caucus::result<void> load_context();
  caucus::result<void> load_authorities();
  void reload_changed();
  void reload(file_pair& files, const std::string& version,
              caucus::result<void> (tls_server::*load_files)());
  [[nodiscard]] std::string context_version() const;
  [[nodiscard]] std::string authorities_version() const;
  static int verify_client(X509_STORE_CTX* shown, void* server);

  const client_tls_options options_;
  mutable std::mutex mutex_; ///< Guards the members below.
  tls_context_ptr context_;
  std::shared_ptr<const client_authorities> authorities_;
  file_pair context_files_;
  file_pair authority_files_;
  unsigned failed_checks_ = 0; ///< In a row.
};

} // namespace kv::port
