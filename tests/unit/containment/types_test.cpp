// The types that docs/reference/http-actors.md lists.

#include "actors/json/parse.hpp"
#include "actors/json/text_sink.hpp"
#include "caucus/detail/json_reader.hpp"
#include "caucus/replicated.hpp"
#include "caucus/versioned.hpp"

#include <deque>
#include <doctest/doctest.h>
#include <list>
#include <unordered_map>
#include <unordered_set>

namespace listed_types {

using namespace caucus;
using namespace std::chrono;

enum class colour : uint8_t { red, blue = 255 };

struct point {
  int32_t x = 0;
  friend bool operator==(const point&, const point&) = default;
};

template <class F>
auto inspect(F& f, point& at) {
  return versioned<1>(f, "point", field("x", at.x));
}

/// States, arguments and results all pass through these two archives.
template <class T>
void check_type(const T& value, const std::string& json) {
  CAPTURE(json);
  std::string bytes;
  T loaded{};
  REQUIRE_FALSE(archive_writer{bytes}(value));
  REQUIRE_FALSE(archive_reader{bytes}(loaded));
  CHECK((loaded == value));

  json_codec::text_sink text;
  REQUIRE_FALSE(json_codec::writer{text}(value));
  CHECK(text.take() == json);
  T parsed{};
  const auto tree = *json_codec::parse(json);
  json_codec::cursor cursor{tree};
  REQUIRE_FALSE(json_codec::reader{cursor}(parsed));
  CHECK((parsed == value));
}

TEST_CASE("each type of the manual is stored and converted to JSON, also at its extremes") {
  check_type(true, "true");
  check_type(int8_t{-128}, "-128");
  check_type(uint8_t{255}, "255");
  check_type(int16_t{-32768}, "-32768");
  check_type(uint16_t{65535}, "65535");
  check_type(INT32_MIN, "-2147483648");
  check_type(UINT32_MAX, "4294967295");
  check_type(INT64_MIN, R"("-9223372036854775808")");
  check_type(UINT64_MAX, R"("18446744073709551615")");
  check_type(0.5F, "0.5");
  check_type(-std::numeric_limits<double>::infinity(), R"("-Infinity")");
  check_type(colour::blue, "255");
  check_type(nanoseconds::max(), R"("9223372036854775807")");
  check_type(hours::min(), R"("-9223372036854775808")");
  check_type(duration<double>{1.5}, "1.5");
  check_type(system_clock::time_point::min(), R"("-9223372036854775808")");
  check_type(sys_days::max(), R"("9223372036854775807")");
  check_type(std::string{"a"}, R"("a")");
  check_type(std::vector<char>{0, 1, 2}, R"("AAEC")");
  check_type(std::vector<uint8_t>{0, 255, 128}, R"("AP+A")");
  check_type(std::vector<uint8_t>{}, R"("")");
  check_type(std::vector<std::byte>{std::byte{255}}, "[255]");
  check_type(std::vector<bool>{true, false}, "[true,false]");
  check_type(std::optional<point>{}, "null");
  check_type(std::optional{point{1}}, R"({"x":1})");
  check_type(std::pair{1, true}, "[1,true]");
  check_type(std::tuple{1, true, 2}, "[1,true,2]");
  check_type(std::array{1, 2}, "[1,2]");
  check_type(std::deque{1, 2}, "[1,2]");
  check_type(std::list{1, 2}, "[1,2]");
  check_type(std::set{1, 2}, "[1,2]");
  check_type(std::unordered_set{1}, "[1]");
  check_type(std::map<int32_t, bool>{{-1, true}}, R"({"-1":true})");
  check_type(std::unordered_map<std::string, int32_t>{{"a", 1}}, R"({"a":1})");
  check_type(std::map<bool, int32_t>{{true, 1}}, "[[true,1]]");
  check_type(std::multimap<int32_t, int32_t>{{1, 1}, {1, 2}}, "[[1,1],[1,2]]");
}

TEST_CASE("no delay of a timer overflows") {
  constexpr int64_t now_ns = 1'800'000'000'000'000'000;
  const auto due_ns = [](auto delay) {
    effects out{apply_context{.wall_ns = now_ns}, 1};
    out.after(delay, caf::tick_atom_v);
    return out.asked().at(0).due.time_since_epoch().count();
  };
  CHECK(due_ns(1ns) == now_ns + 1);
  CHECK(due_ns(-1500ms) == now_ns - 1'500'000'000);
  CHECK(due_ns(duration<double>{0.25}) == now_ns + 250'000'000);
  CHECK(due_ns(duration<int32_t, std::ratio<3600>>{1'000'000})
        == now_ns + 3'600'000'000'000'000'000);
  CHECK(due_ns(duration<int64_t, std::ratio<1, 60>>{300'000'000'000})
        == now_ns + 5'000'000'000'000'000'000);
  for (const auto never :
       {due_ns(years{250}), due_ns(nanoseconds::max()), due_ns(milliseconds::max()),
        due_ns(years::max()), due_ns(duration<uint64_t>::max()), due_ns(duration<double>::max()),
        due_ns(duration<double>{std::numeric_limits<double>::quiet_NaN()})})
    CHECK(never == INT64_MAX);
  for (const auto at_once :
       {due_ns(nanoseconds::min()), due_ns(hours::min()), due_ns(duration<float>::min())})
    CHECK(at_once == 0);
}

} // namespace listed_types
