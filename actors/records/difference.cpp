#include "actors/records/difference.hpp"

#include "actors/records/record.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <vector>

namespace caucus::records {

namespace {

/// A match in the middle has at least so many bytes.
constexpr size_t matched_block_bytes = 16;
constexpr size_t word_bytes = sizeof(uint64_t);

uint64_t word_at(std::string_view bytes, size_t offset) {
  uint64_t word = 0;
  std::memcpy(&word, bytes.data() + offset, sizeof word);
  return word;
}

size_t common_front(std::string_view a, std::string_view b) {
  const auto most = std::min(a.size(), b.size());
  size_t count = 0;
  while (count + word_bytes <= most && word_at(a, count) == word_at(b, count))
    count += word_bytes;
  while (count < most && a[count] == b[count])
    ++count;
  return count;
}

size_t common_back(std::string_view a, std::string_view b) {
  const auto most = std::min(a.size(), b.size());
  size_t count = 0;
  while (count + word_bytes <= most
         && word_at(a, a.size() - count - word_bytes) == word_at(b, b.size() - count - word_bytes))
    count += word_bytes;
  while (count < most && a[a.size() - count - 1] == b[b.size() - count - 1])
    ++count;
  return count;
}

/// Finds the blocks of a range of the base by their content.
class block_index {
public:
  block_index(std::string_view base, size_t first, size_t end)
    : offsets_(std::bit_ceil((end - first) / matched_block_bytes * 2 + 1)) {
    // Backwards, so that the first of equal blocks stays: it begins the longest match.
    for (auto blocks = (end - first) / matched_block_bytes; blocks-- > 0;) {
      const auto offset = first + blocks * matched_block_bytes;
      offsets_[slot_of(base, offset)] = static_cast<uint32_t>(offset);
    }
  }

  /// An offset in the base at which this block may stand.
  [[nodiscard]] size_t guess(std::string_view target, size_t offset) const {
    return offsets_[slot_of(target, offset)];
  }

private:
  [[nodiscard]] size_t slot_of(std::string_view bytes, size_t offset) const {
    return rng::mix(word_at(bytes, offset) + rng::mix(word_at(bytes, offset + word_bytes)))
           & (offsets_.size() - 1);
  }

  std::vector<uint32_t> offsets_;
};

void append_step(std::string& to, std::string_view added, size_t offset, size_t length) {
  append_bytes(to, added);
  append_length(to, offset);
  append_length(to, length);
}

} // namespace

void append_difference(std::string& to, std::string_view base, std::string_view target) {
  const auto front = common_front(base, target);
  const auto back = common_back(base.substr(front), target.substr(front));
  append_step(to, {}, 0, front);
  target.remove_suffix(back);

  auto done = front;      // The steps so far make this much of the target.
  auto base_done = front; // And the last of them has ended here in the base.
  std::optional<block_index> blocks;
  for (auto next = done; next + matched_block_bytes <= target.size();) {
    const auto length_at = [&](size_t offset) {
      return common_front(base.substr(std::min(offset, base.size())), target.substr(next));
    };
    auto offset = base_done + (next - done); // Most changes move nothing.
    auto length = length_at(offset);
    if (length < matched_block_bytes && next - done >= matched_block_bytes) {
      if (!blocks)
        blocks.emplace(base, front, base.size() - back);
      offset = blocks->guess(target, next);
      length = length_at(offset);
    }
    if (length < matched_block_bytes) {
      next += 1 + ((next - done) >> 8 & ~size_t{1}); // Odd steps meet every alignment.
      continue;
    }
    const auto earlier = common_back(base.substr(0, offset), target.substr(done, next - done));
    append_step(to, target.substr(done, next - earlier - done), offset - earlier, length + earlier);
    done = next += length;
    base_done = offset + length;
  }
  append_step(to, target.substr(done), base.size() - back, back);
}

std::optional<std::string> apply_difference(std::string_view base, std::string_view steps) {
  std::string made;
  made.reserve(base.size());
  while (!steps.empty()) {
    const auto added = take_bytes(steps);
    const auto offset = take_length(steps);
    const auto length = take_length(steps);
    if (!added || !offset || !length || *offset + *length > base.size())
      return std::nullopt;
    made.append(*added).append(base.substr(*offset, *length));
  }
  return made;
}

} // namespace caucus::records
