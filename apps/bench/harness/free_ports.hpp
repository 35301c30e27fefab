#pragma once

#include "base/result.hpp"

#include <vector>

namespace caucus::bench {

/// Ports of the loopback address that nobody has now. All are held until the last is found, so they
/// differ.
result<std::vector<uint16_t>> free_ports(size_t count);

} // namespace caucus::bench
