#pragma once

#include "apps/kv/etcd_flags/given_flags.hpp"
#include "apps/kv/store_options.hpp"

/// The flags that Caucus's own command line shares with etcd's. All functions throw
/// `std::invalid_argument`.
namespace kv::etcd_flags {

inline constexpr int64_t request_bytes_limit =
  caucus::proposal_bytes_limit - api_settings::request_headroom_bytes;
inline constexpr int64_t transaction_operations_limit = 65536;

/// The node options in which the store differs from other programs.
caucus::node_options store_node_defaults();

/// Adds a listener for each URL of the flag `name`. Refuses addresses that overlap.
void add_listeners(const given_flags& flags, std::string_view name, store_options& options,
                   std::string_view fallback = {});

/// The first of the flags for the client ports' certificates that is in effect; empty if none is.
std::string_view first_certificate_flag(const given_flags& flags);

/// Checks only `--tls-min-version`, `--tls-max-version` and `--cipher-suites`.
void check_tls_versions(const given_flags& flags);

/// Reads the flags for TLS on the client ports, and refuses incomplete combinations.
client_tls_options read_client_tls(const given_flags& flags);

/// Sets the advertised client URLs, the limits of requests, the period of progress notifications
/// and the options of an import. Raises the node's size limits as far as requests need it.
void apply_request_flags(const given_flags& flags, store_options& options);

} // namespace kv::etcd_flags
