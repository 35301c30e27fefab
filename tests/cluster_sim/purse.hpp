#pragma once

#include "caucus/node.hpp"

#include <map>

namespace caucus::cluster_sim {

inline constexpr auto purse_kind = "purse";

using purse_actor = interface<caf::result<void>(caf::open_atom, int64_t),
                              caf::result<void>(caf::sub_atom, std::string, int64_t),
                              caf::result<void>(caf::add_atom, std::string, uint64_t, int64_t),
                              caf::result<int64_t>(caf::get_atom)>;

/// An account that notices a payment which comes twice, early, or not at all.
struct purse {
  int64_t cents = 0;
  std::map<std::string, uint64_t> sent;     ///< How many payments, by payee.
  std::map<std::string, uint64_t> received; ///< By payer.

  void operator()(caf::open_atom, int64_t amount) { cents = amount; }
  void operator()(effects& out, caf::sub_atom, const std::string& to, int64_t amount) {
    cents -= amount;
    out.tell(named<purse_actor>(purse_kind, to), caf::add_atom{}, std::string{out.name()},
             ++sent[to], amount);
  }
  /// An error makes a dead letter, of which the scenario expects none.
  caf::result<void> operator()(caf::add_atom, const std::string& from, uint64_t number,
                               int64_t amount) {
    if (number != received[from] + 1)
      return caf::make_error(caf::sec::invalid_argument, "out of order");
    received[from] = number;
    cents += amount;
    return caf::unit;
  }
  int64_t operator()(caf::get_atom) const { return cents; }
};

template <class F>
auto inspect(F& f, purse& x) {
  return versioned<1>(f, "purse", field("cents", x.cents), field("sent", x.sent),
                      field("received", x.received));
}

inline auto make_purse() { return replicated<purse_actor, purse>().by_class(); }

inline std::string purse_name(uint64_t number) { return "p" + std::to_string(number); }

} // namespace caucus::cluster_sim
