// A map whose copies share their elements: beside a `std::map` that is told the same.

#include "caucus/shared_map.hpp"

#include "base/rng.hpp"
#include "caucus/detail/archive.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <thread>

namespace caucus {

struct shared_map_shape {
  template <class Map>
  static size_t leaves(const Map& x) {
    size_t count = 0;
    for (const auto& branch : x.branches_)
      count += branch.held->size();
    return count;
  }
  /// Whether the keys beside branches and beside leaves ascend, as a search needs it.
  template <class Map>
  static bool is_in_order(const Map& x) {
    const auto ascends = [](const auto& row) {
      return std::ranges::is_sorted(row, {}, [](const auto& part) { return part.from; });
    };
    return ascends(x.branches_) && std::ranges::all_of(x.branches_, [&](const auto& branch) {
             return ascends(*branch.held);
           });
  }
};

namespace testing {

namespace {

using shared = shared_map<uint64_t, std::string>;
using plain = std::map<uint64_t, std::string>;

template <class Map>
std::string stored_as(const Map& x) {
  std::string bytes;
  REQUIRE_FALSE(archive_writer{bytes}(x));
  return bytes;
}

/// The same change to both.
void change(shared& x, plain& y, rng& random, uint64_t key, bool is_growing) {
  const auto value = std::to_string(random.below(1000));
  if (random.chance(is_growing ? 20 : 80)) {
    CHECK(x.erase(key) == y.erase(key));
  } else if (random.chance(50)) {
    x.insert_or_assign(key, value);
    y.insert_or_assign(key, value);
  } else if (random.chance(50)) {
    x[key] += value;
    y[key] += value;
  } else {
    x.insert(x.end(), {key, value});
    y.insert(y.end(), {key, value});
  }
}

} // namespace

TEST_CASE("a shared map holds what a std::map holds, and so does each copy of it") {
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    rng random{seed};
    const auto keys = uint64_t{1} << (1 + random.below(13));
    shared x;
    plain y;
    std::vector<std::pair<shared, plain>> copies;
    for (int phase = 0; phase < 6; ++phase) {
      for (int i = 0; i < 4000; ++i)
        change(x, y, random, random.below(keys), phase % 2 == 0);
      copies.emplace_back(x, y);
      const auto first = random.below(keys);
      const auto last = first + random.below(keys);
      CHECK(x.distance(x.lower_bound(first), x.lower_bound(last))
            == static_cast<size_t>(std::distance(y.lower_bound(first), y.lower_bound(last))));
      CHECK(x.distance(x.begin(), x.end()) == y.size());
      const auto key = random.below(keys);
      CHECK(x.contains(key) == y.contains(key));
      const auto next = x.lower_bound(key);
      const auto expected = y.lower_bound(key);
      REQUIRE((next == x.end()) == (expected == y.end()));
      CHECK((next == x.end() || next->first == expected->first));
    }
    for (const auto& [copy, expected] : copies) {
      CHECK(copy.size() == expected.size());
      CHECK(stored_as(copy) == stored_as(expected));
    }
  }
}

TEST_CASE("a shared map reads what a std::map wrote") {
  plain y;
  for (uint64_t i = 0; i < 5000; ++i)
    y[rng::mix(i)] = std::to_string(i);
  const auto bytes = stored_as(y);
  shared x;
  archive_reader from{bytes};
  REQUIRE_FALSE(from(x));
  CHECK(from.at_end());
  CHECK(stored_as(x) == bytes);
  CHECK(x.at(rng::mix(7)) == "7");
  CHECK_THROWS_AS(static_cast<void>(x.at(1)), std::out_of_range);
  std::string of_shared, of_plain; // So that replicas of both can compare their digests.
  REQUIRE_FALSE(archive_writer::outline<shared>(of_shared));
  REQUIRE_FALSE(archive_writer::outline<plain>(of_plain));
  CHECK(of_shared == of_plain);
}

TEST_CASE("a shared map's elements stay in few leaves, whichever come and go") {
  constexpr uint64_t count = 100'000;
  shared ascending, mixed, descending;
  for (uint64_t i = 0; i < count; ++i) {
    ascending[i] = "x";
    mixed[rng::mix(i)] = "x";
    descending[count - i] = "x";
  }
  CHECK(shared_map_shape::leaves(ascending) <= count / 16 + 1);
  CHECK(shared_map_shape::leaves(mixed) <= count / 8);
  CHECK(shared_map_shape::leaves(descending) <= count / 8);
  for (const auto* x : {&ascending, &mixed, &descending})
    CHECK(shared_map_shape::is_in_order(*x));
  for (uint64_t i = 0; i < count; ++i)
    if (i % 100 != 0)
      ascending.erase(i);
  CHECK(ascending.size() == count / 100);
  CHECK(shared_map_shape::leaves(ascending) <= count / 100 / 4 + 2);
}

TEST_CASE("beside a copy a shared map's change copies one element, however many there are") {
  struct counted {
    counted() = default;
    counted(const counted& from) : copies{from.copies} { ++*copies; }
    counted& operator=(const counted&) = default;
    std::shared_ptr<uint64_t> copies = std::make_shared<uint64_t>(0);
  };
  constexpr uint64_t count = 100'000;
  const counted first;
  shared_map<uint64_t, counted> x;
  for (uint64_t i = 0; i < count; ++i)
    x[rng::mix(i)] = first;
  *first.copies = 0;
  const auto copy = x;
  CHECK(*first.copies == 0);
  for (uint64_t i = 0; i < 100; ++i) {
    *first.copies = 0;
    static_cast<void>(x[rng::mix(i)]);
    CHECK(*first.copies <= 1);
  }
  *first.copies = 0;
  static_cast<void>(x[rng::mix(7)]);
  CHECK(*first.copies == 0); // It has its own by now.
}

TEST_CASE("a shared map's copy can be read by another thread while the map is changed") {
  shared x;
  for (uint64_t i = 0; i < 20'000; ++i)
    x[i] = std::to_string(i);
  const auto expected = stored_as(x);
  for (int round = 0; round < 5; ++round) {
    std::string seen;
    std::thread reader{[&seen, copy = std::make_unique<const shared>(x)]() mutable {
      static_cast<void>(archive_writer{seen}(*copy));
      copy.reset(); // So that the other thread changes parts that it alone has again.
    }};
    for (uint64_t i = 0; i < 20'000; ++i)
      x[i] += "!";
    reader.join();
    CHECK(seen == expected);
    for (uint64_t i = 0; i < 20'000; ++i)
      x[i].pop_back();
  }
}

TEST_CASE("what a shared map has returned stays while others come") {
  shared x;
  x[500] = "first";
  auto& first = x[500];
  const auto copy = x;
  auto& second = x[500];
  for (uint64_t i = 0; i < 1000; ++i)
    x[i] += "!";
  second += "?";
  CHECK(x.at(500) == "first!?");
  CHECK(first == "first");
  x[1000] = x[500];
  x[1001] = x.at(1000);
  CHECK(x.at(1001) == "first!?");
}

TEST_CASE("a shared map that was moved from is empty") {
  shared x;
  x[1] = "one";
  auto y = std::move(x);
  CHECK(y.size() == 1);
  CHECK(x.empty()); // NOLINT(bugprone-use-after-move): that is the question.
  CHECK(x.begin() == x.end());
  x = y;
  y.clear();
  CHECK(x.at(1) == "one");
}

} // namespace testing

} // namespace caucus
