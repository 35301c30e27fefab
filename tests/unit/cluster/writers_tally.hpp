#pragma once

#include "caucus/node.hpp"

#include <map>

namespace caucus::testing {

/// Counts the commands of each writer, so that each can tell if one of its own is lost or doubled.
using writers_actor = interface<caf::result<uint64_t>(caf::add_atom, uint64_t),
                                caf::result<uint64_t>(caf::get_atom, uint64_t),
                                caf::result<std::string>(caf::put_atom, std::string)>;

struct writers_tally {
  std::map<uint64_t, uint64_t> counts;
  std::string ballast;

  uint64_t operator()(caf::add_atom, uint64_t writer) { return ++counts[writer]; }
  uint64_t operator()(caf::get_atom, uint64_t writer) const {
    return counts.contains(writer) ? counts.at(writer) : 0;
  }
  std::string operator()(caf::put_atom, std::string x) {
    return std::exchange(ballast, std::move(x));
  }
};

template <class F>
auto inspect(F& f, writers_tally& x) {
  return versioned<1>(f, "writers_tally", field("counts", x.counts), field("ballast", x.ballast));
}

inline auto make_writers_tally() { return replicated<writers_actor, writers_tally>().by_class(); }

} // namespace caucus::testing
