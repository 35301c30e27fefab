#pragma once

// A type with every kind of field, and an actor that takes it.

#include "caucus/local_messages.hpp"
#include "caucus/replicated.hpp"
#include "caucus/shared_map.hpp"
#include "caucus/versioned.hpp"

#include <map>
#include <set>

namespace orders {

enum class colour : uint8_t { red, green };

/// Its fields have no names.
struct point {
  int16_t x = 0;
  int16_t y = 0;
};

template <class F>
auto inspect(F& f, point& p) {
  return caucus::spelling::each(f, p.x, p.y);
}

struct item {
  std::string name;
  uint64_t price = 0;
  std::vector<item> parts{};
};

template <class F>
caucus::spelling::inspect_result<F> inspect(F& f, item& x) {
  return caucus::versioned<2>(f, "item", caucus::field("name", x.name),
                              caucus::field("price", x.price), caucus::since<2>("parts", x.parts));
}

struct order {
  int64_t id = 0;
  std::vector<item> items{};
  std::optional<std::string> note{};
  bool is_paid = false;
  colour wrapping = colour::red;
  double weight = 0;
  float volume = 0;
  point place{};
  std::array<uint8_t, 2> size{};
  std::pair<std::string, int32_t> contact{};
  std::map<std::string, int32_t> stock{};
  std::map<int32_t, bool> flags{};
  std::map<std::pair<int8_t, int8_t>, bool> grid{};
  std::set<uint32_t> tags{};
  std::vector<char> picture{};
  std::chrono::milliseconds delay{};
};

template <class F>
auto inspect(F& f, order& x) {
  using caucus::since;
  return caucus::versioned<2>(
    f, "order", caucus::field("id", x.id), caucus::field("note", x.note),
    since<2>("items", x.items), since<2>("is_paid", x.is_paid), since<2>("wrapping", x.wrapping),
    since<2>("weight", x.weight), since<2>("volume", x.volume), since<2>("place", x.place),
    since<2>("size", x.size), since<2>("contact", x.contact), since<2>("stock", x.stock),
    since<2>("flags", x.flags), since<2>("grid", x.grid), since<2>("tags", x.tags),
    since<2>("picture", x.picture), since<2>("delay", x.delay));
}

/// As the writer has it.
inline constexpr std::string_view full_order =
  R"({"id":"-9223372036854775808","note":"<b>\"ä\n\u0001","items":[{"name":"pen",)"
  R"("price":"18446744073709551615","parts":[{"name":"cap","price":"1","parts":[]}]}],)"
  R"("is_paid":true,"wrapping":1,"weight":0.1,"volume":3.4028235e+38,"place":[-3,4],)"
  R"("size":[0,255],"contact":["x",7],"stock":{"":1,"a":2},"flags":{"-1":true},)"
  R"("grid":[[[1,2],false]],"tags":[1,4294967295],"picture":"AP8=","delay":"1500"})";

} // namespace orders

CAUCUS_BEGIN_LOCAL_MESSAGES(orders, 685)
CAUCUS_NAMED_LOCAL_MESSAGE(orders, orders::order)
CAUCUS_END_LOCAL_MESSAGES(orders)

namespace orders {

using shop_actor =
  caucus::interface<caf::result<order>(caf::put_atom, order),
                    caf::result<void>(caf::add_atom, std::string, int32_t),
                    caf::result<std::string>(caf::get_atom, std::string, uint32_t, bool),
                    caf::result<int32_t>(caf::get_atom)>;

struct shop {
  caucus::shared_map<std::string, int32_t> stock;
};

template <class F>
auto inspect(F& f, shop& x) {
  return caucus::versioned<1>(f, "shop", caucus::field("stock", x.stock));
}

/// Nothing is exposed yet.
inline auto make_shop() {
  return caucus::replicated<shop_actor, shop>()
    .command([](shop&, caf::put_atom, const order& x) { return x; })
    .command([](shop& x, caf::add_atom, const std::string& name, int32_t n) { x.stock[name] += n; })
    .query([](const shop&, caf::get_atom, const std::string& text, uint32_t n, bool flag) {
      return text + std::to_string(n) + (flag ? "+" : "-");
    })
    .query([](const shop& x, caf::get_atom) { return static_cast<int32_t>(x.stock.size()); });
}

} // namespace orders
