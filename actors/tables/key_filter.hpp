#pragma once

#include "base/rng.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace caucus::tables {

/// A Bloom filter over the checksums of keys, with all bits of a key in one word.
class key_filter {
public:
  key_filter() = default;
  explicit key_filter(std::span<const uint32_t> keys) : words_(keys.size() / keys_per_word + 1) {
    for (const auto key : keys)
      words_[word_of(key)] |= bits_of(key);
  }

  /// Wrong for about one in a hundred absent keys, and never for one that is there.
  [[nodiscard]] bool may_contain(uint32_t key) const {
    const auto bits = bits_of(key);
    return !words_.empty() && (words_[word_of(key)] & bits) == bits;
  }
  [[nodiscard]] size_t memory_bytes() const { return words_.size() * sizeof(uint64_t); }

private:
  static constexpr size_t keys_per_word = 5;
  static constexpr unsigned bits_per_key = 5;

  [[nodiscard]] size_t word_of(uint32_t key) const {
    return (rng::mix(key) >> 32) * words_.size() >> 32;
  }
  static uint64_t bits_of(uint32_t key) {
    const auto hash = rng::mix(key);
    uint64_t bits = 0;
    for (unsigned i = 0; i < bits_per_key; ++i)
      bits |= uint64_t{1} << (hash >> 6 * i & 63);
    return bits;
  }

  std::vector<uint64_t> words_;
};

} // namespace caucus::tables
