// The types that docs/reference/http-actors.md lists.

#include "actors/json/parse.hpp"
#include "actors/json/text_sink.hpp"
#include "caucus/detail/json_reader.hpp"
#include "caucus/local_messages.hpp"
#include "caucus/replicated.hpp"
#include "caucus/testing.hpp"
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

/// Each value with its JSON.
auto type_table() {
  using std::pair;
  return std::tuple{
    pair{true, "true"},
    pair{int8_t{-128}, "-128"},
    pair{uint8_t{255}, "255"},
    pair{int16_t{-32768}, "-32768"},
    pair{uint16_t{65535}, "65535"},
    pair{INT32_MIN, "-2147483648"},
    pair{UINT32_MAX, "4294967295"},
    pair{INT64_MIN, R"("-9223372036854775808")"},
    pair{UINT64_MAX, R"("18446744073709551615")"},
    pair{0.5F, "0.5"},
    pair{-std::numeric_limits<double>::infinity(), R"("-Infinity")"},
    pair{colour::blue, "255"},
    pair{nanoseconds::max(), R"("9223372036854775807")"},
    pair{hours::min(), R"("-9223372036854775808")"},
    pair{duration<double>{1.5}, "1.5"},
    pair{system_clock::time_point::min(), R"("-9223372036854775808")"},
    pair{sys_days::max(), R"("9223372036854775807")"},
    pair{std::string{"a"}, R"("a")"},
    pair{std::vector<char>{0, 1, 2}, R"("AAEC")"},
    pair{std::vector<uint8_t>{0, 255, 128}, R"("AP+A")"},
    pair{std::vector<uint8_t>{}, R"("")"},
    pair{std::vector<std::byte>{std::byte{255}}, "[255]"},
    pair{std::vector<bool>{true, false}, "[true,false]"},
    pair{std::optional<point>{}, "null"},
    pair{std::optional{point{1}}, R"({"x":1})"},
    pair{std::pair{1, true}, "[1,true]"},
    pair{std::tuple{1, true, 2}, "[1,true,2]"},
    pair{std::array{1, 2}, "[1,2]"},
    pair{std::deque{1, 2}, "[1,2]"},
    pair{std::list{1, 2}, "[1,2]"},
    pair{std::set{1, 2}, "[1,2]"},
    pair{std::unordered_set{1}, "[1]"},
    pair{std::map<int32_t, bool>{{-1, true}}, R"({"-1":true})"},
    pair{std::unordered_map<std::string, int32_t>{{"a", 1}}, R"({"a":1})"},
    pair{std::map<bool, int32_t>{{true, 1}}, "[[true,1]]"},
    pair{std::multimap<int32_t, int32_t>{{1, 1}, {1, 2}}, "[[1,1],[1,2]]"},
  };
}

auto listed_values() {
  return std::apply([](const auto&... rows) { return std::tuple{rows.first...}; }, type_table());
}

struct everything {
  decltype(listed_values()) values{};
  friend bool operator==(const everything&, const everything&) = default;
};

template <class F>
auto inspect(F& f, everything& x) {
  return std::apply(
    [&](auto&... values) { return versioned<1>(f, "everything", field("value", values)...); },
    x.values);
}

} // namespace listed_types

CAUCUS_BEGIN_LOCAL_MESSAGES(listed_types, 810)
CAF_ADD_TYPE_ID(listed_types, (listed_types::everything))
CAUCUS_END_LOCAL_MESSAGES(listed_types)

namespace listed_types {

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
  std::apply([](const auto&... rows) { (check_type(rows.first, rows.second), ...); }, type_table());
}

TEST_CASE("each type of the manual goes from a caller through two actors and a restart") {
  using keeper_actor =
    interface<caf::result<void>(caf::put_atom, everything), caf::result<everything>(caf::get_atom)>;
  testing::cluster nodes;
  nodes.offer_actors(
    "keeper",
    replicated<keeper_actor, everything>()
      .command([](everything& kept, effects& out, caf::put_atom, const everything& given) {
        kept = given;
        if (out.name() == "first")
          out.tell(named<keeper_actor>("keeper", "second"), caf::put_atom_v, given);
      })
      .query([](const everything& kept, caf::get_atom) { return kept; }),
    {.shards = 2});
  const everything sent{listed_values()};
  REQUIRE_FALSE(
    nodes.ask(nodes.node(1).actor<keeper_actor>("keeper", "first"), caf::put_atom_v, sent).error());
  nodes.advance(5s);
  for (const uint64_t node : {1U, 2U, 3U}) {
    nodes.stop(node);
    nodes.start(node);
  }
  CHECK(
    (nodes.ask(nodes.node(2).actor<keeper_actor>("keeper", "second"), caf::get_atom_v) == sent));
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
