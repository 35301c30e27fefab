#pragma once

// Two releases of one program. The second adds two messages, and a field each to an argument, a
// result and the state. Its handler for orders writes the new field without asking for the version.

#include <caucus/local_messages.hpp>
#include <caucus/node.hpp>

CAUCUS_BEGIN_LOCAL_MESSAGES(shop_atoms, 750)
CAF_ADD_ATOM(shop_atoms, shops, order_atom, "order")
CAF_ADD_ATOM(shop_atoms, shops, pass_atom, "pass")
CAF_ADD_ATOM(shop_atoms, shops, bill_atom, "bill")
CAF_ADD_ATOM(shop_atoms, shops, quote_atom, "quote")
CAF_ADD_ATOM(shop_atoms, shops, version_atom, "version")
CAF_ADD_ATOM(shop_atoms, shops, audit_atom, "audit")
CAF_ADD_ATOM(shop_atoms, shops, details_atom, "details")
CAUCUS_END_LOCAL_MESSAGES(shop_atoms)

namespace shops {

using caucus::field;
using caucus::since;
using caucus::versioned;

/// With this amount, the second release's order also sets a timer and sends a message of its own.
inline constexpr int64_t audited_cents = 13;

namespace first {

struct item {
  int64_t cents = 0;
};
template <class F>
auto inspect(F& f, item& x) {
  return versioned<1>(f, "item", field("cents", x.cents));
}

struct bill {
  int64_t owed = 0;
};
template <class F>
auto inspect(F& f, bill& x) {
  return versioned<1>(f, "bill", field("owed", x.owed));
}

using shop_actor =
  caucus::interface<caf::result<bill>(order_atom, item),
                    caf::result<void>(pass_atom, std::string, item), caf::result<bill>(bill_atom),
                    caf::result<int64_t>(quote_atom, item), caf::result<uint32_t>(version_atom)>;

struct shop {
  int64_t owed = 0;

  bill operator()(order_atom, const item& what) { return {owed += what.cents}; }
  void operator()(caucus::effects& out, pass_atom, std::string to, const item& what) {
    out.tell(caucus::named<shop_actor>("shop", std::move(to)), order_atom_v, what);
  }
  bill operator()(bill_atom) const { return {owed}; }
  int64_t operator()(quote_atom, const item& what) const { return owed + what.cents; }
  uint32_t operator()(const caucus::context& now, version_atom) const { return now.version(); }
};
template <class F>
auto inspect(F& f, shop& x) {
  return versioned<1>(f, "shop", field("owed", x.owed));
}

} // namespace first

namespace second {

struct item {
  int64_t cents = 0;
  std::string label = "something";
};
template <class F>
auto inspect(F& f, item& x) {
  return versioned<2>(f, "item", field("cents", x.cents), since<2>("label", x.label));
}

struct bill {
  int64_t owed = 0;
  std::string labels{};
};
template <class F>
auto inspect(F& f, bill& x) {
  return versioned<2>(f, "bill", field("owed", x.owed), since<2>("labels", x.labels));
}

using shop_actor =
  caucus::interface<caf::result<bill>(order_atom, item),
                    caf::result<void>(pass_atom, std::string, item), caf::result<bill>(bill_atom),
                    caf::result<int64_t>(quote_atom, item), caf::result<uint32_t>(version_atom),
                    caf::result<uint64_t>(audit_atom), caf::result<std::string>(details_atom)>;

struct shop {
  int64_t owed = 0;
  std::string labels; ///< Of the last orders.
  uint64_t audits = 0;

  bill operator()(caucus::effects& out, order_atom, const item& what) {
    if (out.version() < 2 && !labels.empty()) // Old replicas would now have another amount.
      ++owed;
    if (out.version() >= 2 || !out.name().starts_with("careful"))
      labels =
        labels.substr(labels.size() - std::min<size_t>(labels.size(), 40)) + what.label + ",";
    if (what.cents == audited_cents) {
      out.after(std::chrono::milliseconds{1}, audit_atom_v);
      out.tell(caucus::named<shop_actor>("shop", "auditor"), audit_atom_v);
    }
    return {owed += what.cents, labels};
  }
  void operator()(caucus::effects& out, pass_atom, std::string to, const item& what) {
    out.tell(caucus::named<shop_actor>("shop", std::move(to)), order_atom_v, what);
  }
  bill operator()(bill_atom) const { return {owed, labels}; }
  int64_t operator()(quote_atom, const item& what) const { return owed + what.cents; }
  uint32_t operator()(const caucus::context& now, version_atom) const { return now.version(); }
  uint64_t operator()(audit_atom) { return ++audits; }
  std::string operator()(details_atom) const { return labels + std::to_string(audits); }
};
template <class F>
auto inspect(F& f, shop& x) {
  return versioned<2>(f, "shop", field("owed", x.owed), since<2>("labels", x.labels),
                      since<2>("audits", x.audits));
}

} // namespace second
} // namespace shops

// In two builds of one program, `CAF_ADD_TYPE_ID` gives both versions of a type the same name.
#if CAUCUS_CAF_VERSION < 1800
template <>
struct caf::type_name<shops::first::item> {
  static constexpr const char* value = "item";
};
template <>
struct caf::type_name<shops::second::item> {
  static constexpr const char* value = "item";
};
#else
CAUCUS_BEGIN_LOCAL_MESSAGES(shop_types, 760)
CAF_ADD_TYPE_ID(shop_types, (shops::first::item), "item")
CAF_ADD_TYPE_ID(shop_types, (shops::second::item), "item")
CAF_ADD_TYPE_ID(shop_types, (shops::first::bill), "bill")
CAF_ADD_TYPE_ID(shop_types, (shops::second::bill), "bill")
CAUCUS_END_LOCAL_MESSAGES(shop_types)
#endif

namespace shops {

inline auto make_first() { return caucus::replicated<first::shop_actor, first::shop>().by_class(); }
inline auto make_second() {
  return caucus::replicated<second::shop_actor, second::shop>().by_class();
}

} // namespace shops
