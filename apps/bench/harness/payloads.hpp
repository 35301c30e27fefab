#pragma once

#include "base/rng.hpp"
#include "base/shared_bytes.hpp"

#include <cstring>
#include <string>

namespace caucus::bench {

/// No compression makes them shorter.
inline shared_bytes random_bytes(rng& random, size_t size) {
  auto storage = std::make_shared_for_overwrite<std::byte[]>(size + sizeof(uint64_t));
  for (size_t i = 0; i < size; i += sizeof(uint64_t)) {
    auto word = random.next();
    std::memcpy(storage.get() + i, &word, sizeof(word));
  }
  auto* first = storage.get();
  return shared_bytes::window(std::move(storage), {first, size});
}

/// Lines of JSON with the same names and random numbers, cut off at `size`.
inline shared_bytes json_lines(rng& random, size_t size) {
  std::string text;
  while (text.size() < size)
    text += R"({"order":)" + std::to_string(random.below(100'000'000)) + R"(,"customer":)"
            + std::to_string(random.below(100'000))
            + R"(,"state":"shipped","currency":"EUR","cents":)"
            + std::to_string(random.below(100'000)) + "}\n";
  return shared_bytes::copy_of(std::string_view{text}.substr(0, size));
}

} // namespace caucus::bench
