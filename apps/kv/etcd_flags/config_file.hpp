#pragma once

#include "apps/kv/etcd_flags/given_flags.hpp"

namespace kv::etcd_flags {

/// Stands for `allowed-cn` in the section for clients, which has no flag.
inline constexpr std::string_view client_allowed_names_key = "client-cert-allowed-cn";

/// Adds the settings of etcd's YAML configuration file to `flags`. Throws `std::invalid_argument`
/// with a message that names the line.
void read_config_file(const std::string& path, given_flags& flags);

} // namespace kv::etcd_flags
