#pragma once

#include <cstdint>
#include <span>
#include <string>

namespace caucus::outside {

/// Whether an IPv4 or IPv6 address, in network order, is an ordinary one of the Internet. Special
/// ranges are not, nor the IPv6 ranges that embed IPv4 addresses.
bool is_public_address(std::span<const uint8_t> address);
/// False for a text that is no numeric address.
bool is_public_address(const std::string& text);

} // namespace caucus::outside
