#pragma once

#include "base/endpoint.hpp"

#include <string>
#include <vector>

namespace kv {

/// An address at which a node serves clients.
struct listener_options {
  std::string option; ///< The option that has named it, for error messages.
  caucus::endpoint address;
  bool is_encrypted = false;
  bool is_status_only = false; ///< Serves only the health pages and the metrics.
};

/// TLS for the client ports. Each member has the meaning of etcd's flag of that name.
/// `read_client_tls` has checked that they fit together.
struct client_tls_options {
  std::string cert_file{};
  std::string key_file{};
  std::string trusted_ca_file{}; ///< If set, clients must show a certificate.
  bool client_cert_auth = false; ///< A certificate's common name is its holder's user name.
  std::string client_crl_file{};
  std::vector<std::string> client_cert_allowed_hostnames{};
  std::vector<std::string> cipher_suites{}; ///< IANA's names, as Go spells them.
  std::string tls_min_version{};            ///< `TLS1.2`, which is the default, or `TLS1.3`.
  std::string tls_max_version{};
};

} // namespace kv
