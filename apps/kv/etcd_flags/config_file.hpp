#pragma once

#include "apps/kv/etcd_flags/given_flags.hpp"

namespace kv::etcd_flags {

/// Adds the settings of etcd's YAML configuration file to `flags`. Throws `std::invalid_argument`
/// with a message that names the line.
void read_config_file(const std::string& path, given_flags& flags);

} // namespace kv::etcd_flags
