#pragma once

#include <string_view>

namespace caucus::outside {

/// Bytes as OpenSSL takes them.
inline const unsigned char* octets_of(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

} // namespace caucus::outside
