#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace caucus::bench {

/// Ports of the loopback address that nobody has now. All are held until the last is found, so they
/// differ.
std::vector<uint16_t> free_ports(size_t count);

} // namespace caucus::bench
