#pragma once

#include "actors/message_state/formats.hpp"

namespace caucus {

/// A handler's error as `handlers::write_error` has written it, without the first byte.
struct written_error {
  uint8_t code = 0;
  std::string text;
};

/// From the bytes alone: the text becomes replicated state, and CAF's words differ between its
/// versions.
inline written_error read_written_error(std::string_view written) {
  using error_parts = std::tuple<uint8_t, uint64_t, std::vector<std::string>>;
  const auto [code, category, texts] = messaging::decode<error_parts>(written);
  std::string text;
  for (const auto& one : texts)
    text.append(text.empty() ? "" : ", ").append(one);
  return {code, text.empty() ? "error " + std::to_string(code) : text};
}

} // namespace caucus
