// Which changes of a type are refused.

#include "actors/upgrades/layout.hpp"
#include "actors/upgrades/program.hpp"
#include "caucus/versioned.hpp"

#include <doctest/doctest.h>

namespace layouts {

using caucus::field;
using caucus::since;
using caucus::versioned;

/// A state whose `inspect` is a lambda of the test.
template <class Inspect>
struct members {
  int32_t a = 0;
  int32_t b = 0;
  int64_t wide = 0;
  std::pair<int32_t, int32_t> pair{};
  std::chrono::seconds seconds{};
  std::chrono::milliseconds milliseconds{};
  std::vector<int32_t> list{};
  std::set<int32_t> set{};
  std::vector<std::optional<int32_t>> maybes{};
  std::vector<members> children{};
};

template <class F, class Inspect>
auto inspect(F& f, members<Inspect>& x) {
  return Inspect{}(f, x);
}

template <class Inspect>
caucus::upgrades::program_layout layout(Inspect) {
  caucus::handler_table table;
  table.state.describe_layout = caucus::archive_writer::describe_layout<members<Inspect>>;
  return caucus::upgrades::layout_of(table);
}

template <class Old, class New>
std::string objection(Old stored, New own, const std::set<std::string>& accepted = {}) {
  const auto why = why_misread(layout(stored), layout(own), accepted);
  return why.substr(0, why.find(';'));
}

constexpr auto a_and_b = [](auto& f, auto& x) {
  return versioned<1>(f, "t", field("a", x.a), field("b", x.b));
};
constexpr auto b_and_a = [](auto& f, auto& x) {
  return versioned<1>(f, "t", field("b", x.b), field("a", x.a));
};
constexpr auto only_a = [](auto& f, auto& x) { return versioned<1>(f, "t", field("a", x.a)); };

TEST_CASE("a change that would misread stored bytes is named with its type and field") {
  const std::string in_t = "in version 1 of the type 't', ";
  CHECK(objection(a_and_b, b_and_a)
        == in_t + "the field 'b' stands where the field 'a' was stored");
  CHECK(objection(only_a, a_and_b) == in_t + "the field 'b' was added");
  CHECK(objection(a_and_b, only_a) == in_t + "the field 'b' was removed");
  CHECK(objection(only_a, [](auto& f, auto& x) { return versioned<1>(f, "t", field("a", x.wide)); })
        == in_t + "the field 'a' is 'int64', but was stored as 'int32'");
  CHECK(objection(
          only_a,
          [](auto& f, auto& x) { return versioned<2>(f, "t", field("a", x.a), field("b", x.b)); })
        == in_t + "the field 'b' was added");
  CHECK(objection([](auto& f, auto& x) { return f(x.seconds); },
                  [](auto& f, auto& x) { return f(x.milliseconds); })
        == "in the state, value 1 is 'int64 in 1/1000 s', but was stored as 'int64 in 1/1 s'");
  CHECK(objection([](auto& f, auto& x) { return f(x.children, x.list); },
                  [](auto& f, auto& x) { return f(x.children, x.maybes); })
        == "in value 2 of the state, value 1 is 'optional', but was stored as 'int32'");
}

TEST_CASE("a change that keeps the meaning of stored bytes is legal") {
  CHECK(objection(a_and_b, [](auto& f, auto& x) {
          return versioned<1>(f, "t", field("c", x.a), field("b", x.b));
        }).empty());
  CHECK(objection(a_and_b, [](auto& f, auto& x) {
          return versioned<1>(f, "t", field("pair", x.pair));
        }).empty());
  CHECK(objection(a_and_b, [](auto& f, auto& x) {
          return versioned<2>(f, "t", since<2>("c", x.wide), field("a", x.a), field("b", x.b));
        }).empty());
  CHECK(objection(only_a, [](auto& f, auto& x) {
          return versioned<2>(f, "t", caucus::removed<1, 2, int32_t>([](int32_t) {}),
                              since<2>("a", x.wide));
        }).empty());
  CHECK(objection([](auto& f, auto& x) { return f(x.children, x.list); },
                  [](auto& f, auto& x) { return f(x.children, x.set); })
          .empty());
}

TEST_CASE("an operator's code accepts one change of a layout, and no other") {
  const auto why = why_misread(layout(a_and_b), layout(b_and_a), {});
  const auto code = why.substr(why.find("layout@"), why.size() - why.find("layout@") - 1);
  CHECK(objection(a_and_b, b_and_a, {code}).empty());
  CHECK_FALSE(objection(b_and_a, a_and_b, {code}).empty());
  CHECK_FALSE(objection(a_and_b, only_a, {code}).empty());
}

TEST_CASE("a kind is unchanged if a new program differs only in what other kinds use") {
  const caucus::upgrades::program_schema before{
    .handlers = {1}, .sent = {2}, .types = {{"cart", 1}, {"order", 1}}};
  auto after = before;
  after.sent.insert(3);
  after.types["order"] = 2;
  CHECK(differ_only_elsewhere(before, after, {{"cart", 1}}));
  CHECK_FALSE(differ_only_elsewhere(before, after, {{"order", 2}}));
  after.handlers.insert(3);
  CHECK_FALSE(differ_only_elsewhere(before, after, {{"cart", 1}}));
}

} // namespace layouts
