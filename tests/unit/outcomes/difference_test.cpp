#include "actors/records/difference.hpp"
#include "actors/records/record.hpp"
#include "tests/unit/outcomes/random_bytes.hpp"

#include <doctest/doctest.h>

namespace outcomes_test {

using namespace caucus;

namespace {

/// Also checks that the steps make the target.
size_t size_of_difference(const std::string& base, const std::string& target) {
  const std::string earlier = "earlier bytes";
  auto bytes = earlier;
  records::append_difference(bytes, base, target);
  REQUIRE(bytes.starts_with(earlier));
  const bool makes_target = records::apply_difference(base, bytes.substr(earlier.size())) == target;
  REQUIRE(makes_target);
  return bytes.size() - earlier.size();
}

/// Noise, zeros, or a repeated pattern.
std::string any_piece(rng& random) {
  const auto size = random.below(random.chance(20) ? 3000 : 40);
  if (random.chance(60))
    return random_bytes(random, size);
  const auto pattern = random.chance(50) ? std::string(1, '\0') : random_bytes(random, 7);
  std::string piece;
  while (piece.size() < size)
    piece += pattern;
  return piece;
}

void edit_anywhere(rng& random, std::string& text) {
  const auto anywhere = [&] { return random.below(text.size() + 1); };
  const auto offset = anywhere();
  const auto part = text.substr(offset, random.below(random.chance(20) ? 3000 : 40));
  if (random.chance(70))
    text.erase(offset, part.size());
  if (random.chance(40))
    text.insert(offset, any_piece(random));
  if (random.chance(40))
    text.insert(anywhere(), part);
}

std::string step_of(std::string_view added, uint64_t offset, uint64_t length) {
  std::string step;
  records::append_bytes(step, added);
  records::append_length(step, offset);
  records::append_length(step, length);
  return step;
}

} // namespace

TEST_CASE("a difference makes its target after any insertions, erasures, moves and copies") {
  for (uint64_t seed = 1; seed <= 2000; ++seed) {
    CAPTURE(seed);
    rng random{seed};
    std::string base;
    for (auto pieces = random.below(12); pieces > 0; --pieces)
      base += any_piece(random);
    auto edited = base;
    for (auto edits = random.below(8); edits > 0; --edits)
      edit_anywhere(random, edited);
    REQUIRE(size_of_difference(base, edited) <= edited.size() + 16);
    REQUIRE(size_of_difference(edited, base) <= base.size() + 16);
  }
}

TEST_CASE("a difference makes its target from empty values, and from zeros of any length") {
  for (size_t base_bytes = 0; base_bytes <= 50; ++base_bytes)
    for (size_t target_bytes = 0; target_bytes <= 50; ++target_bytes) {
      CAPTURE(base_bytes);
      CAPTURE(target_bytes);
      const std::string base(base_bytes, '\0');
      const std::string target(target_bytes, '\0');
      size_of_difference(base, target);
      size_of_difference("a" + base + "b", "c" + target + "d");
    }
}

TEST_CASE("two distant changes and an insertion in 100 kB take less than 200 bytes") {
  for (uint64_t seed = 1; seed <= 40; ++seed) {
    CAPTURE(seed);
    rng random{seed};
    const auto base = seed % 4 == 0 ? std::string(100'000, '\0') : random_bytes(random, 100'000);
    auto target = base;
    for (const size_t region : {0U, 89'000U}) {
      const auto offset = region + random.below(10'000);
      target.replace(offset, 8, random_bytes(random, 8));
    }
    const auto inserted = random_bytes(random, 1 + random.below(30));
    target.insert(random.below(target.size()), inserted);
    CHECK(size_of_difference(base, target) < 200);
  }
}

TEST_CASE("a difference doesn't repeat bytes that have only moved") {
  rng random{1};
  const auto base = random_bytes(random, 100'000);
  CHECK(size_of_difference(base, base.substr(33'333) + base.substr(0, 33'333)) < 100);
  CHECK(size_of_difference(base, base.substr(7) + "the end") < 100);
  CHECK(size_of_difference(base, base) < 16);
}

TEST_CASE("steps that are cut, or reach beyond their base, are refused") {
  using records::apply_difference;
  const auto step = step_of("new ", 2, 4);
  CHECK(apply_difference("a base", step) == "new base");
  CHECK(apply_difference("a base", step_of("", 6, 0)) == "");
  for (size_t size = 1; size < step.size(); ++size) {
    CHECK_FALSE(apply_difference("a base", step.substr(0, size)));
    CHECK_FALSE(apply_difference("a base", step + step.substr(0, size)));
  }
  CHECK_FALSE(apply_difference("a base", step_of("", 2, 5)));
  CHECK_FALSE(apply_difference("a base", step_of("", 7, 0)));
  CHECK_FALSE(apply_difference("a base", step_of("", UINT32_MAX, 2)));
  CHECK_FALSE(apply_difference("a base", step_of("", UINT64_MAX, 2)));
}

} // namespace outcomes_test
