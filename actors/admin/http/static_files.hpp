#pragma once

#include "base/result.hpp"
#include "transport/http/exchange.hpp"

namespace caucus {

/// Reads a folder into memory, so that no request waits for the disk or can name another file.
/// Names that begin with a dot are left out.
result<http::request_handler> load_static_files(std::string mount_path, const std::string& folder);

} // namespace caucus
