#pragma once

#include "base/endpoint.hpp"
#include "base/result.hpp"

#include <chrono>
#include <vector>

namespace caucus::transport {

/// Resolves the host name of `address` to numeric addresses. Fails with `timeout` if the name
/// server hasn't answered by the deadline.
result<std::vector<endpoint>> resolve_host(const endpoint& address,
                                           std::chrono::steady_clock::time_point deadline);

} // namespace caucus::transport
