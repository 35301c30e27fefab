#pragma once

#include "base/endpoint.hpp"
#include "base/result.hpp"

#include <chrono>
#include <vector>

namespace caucus_tool {

/// Resolves the host name of `address` to numeric addresses. Fails with `timeout` if the name
/// server hasn't answered by the deadline.
caucus::result<std::vector<caucus::endpoint>>
resolve_host(const caucus::endpoint& address, std::chrono::steady_clock::time_point deadline);

} // namespace caucus_tool
