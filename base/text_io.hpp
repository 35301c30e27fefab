#pragma once

#include "base/byte_io.hpp"

#include <string>
#include <string_view>

namespace caucus {

/// Writes a `u32` with the text's size, and then the text.
inline void put_text(byte_writer& out, std::string_view text) {
  out.u32(static_cast<uint32_t>(text.size()));
  out.bytes(std::as_bytes(std::span{text}));
}

inline std::string get_text(byte_reader& in) {
  const auto bytes = in.bytes(in.u32());
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

} // namespace caucus
