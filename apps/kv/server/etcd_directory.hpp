#pragma once

#include "caucus/error.hpp"

#include <string>

namespace kv {

/// Makes the missing folders above a data directory, durably, as etcd does.
caucus::result<void> make_parent_folders(const std::string& directory);

/// Puts a file where etcd needs its folder `member`. etcd would otherwise start in this data
/// directory as an empty store without users.
caucus::result<void> keep_etcd_out(const std::string& directory);

} // namespace kv
