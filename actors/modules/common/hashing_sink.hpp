#pragma once

#include "base/rng.hpp"
#include "caucus/detail/archive.hpp"

namespace caucus {

/// FNV-1a over what is written, so that a digest takes no memory of the state's size.
class hashing_sink final : public archive_sink {
public:
  caf::error take(std::string_view bytes) override {
    for (const char c : bytes)
      hash_ = (hash_ ^ static_cast<unsigned char>(c)) * 1099511628211u;
    return {};
  }
  [[nodiscard]] uint64_t hash() const noexcept { return rng::mix(hash_); }

private:
  uint64_t hash_ = 14695981039346656037u;
};

inline uint64_t hash_of_bytes(std::string_view bytes) {
  hashing_sink sink;
  static_cast<void>(sink.take(bytes));
  return sink.hash();
}

} // namespace caucus
