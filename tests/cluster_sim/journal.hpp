#pragma once

#include "caucus/node.hpp"

namespace caucus::cluster_sim {

/// Appends a word and answers with all words so far. So each answer shows the group's history.
using journal_actor = interface<caf::result<std::string>(caf::put_atom, std::string)>;

struct journal {
  std::string words;

  std::string operator()(caf::put_atom, const std::string& word) { return words += word; }
};

template <class F>
auto inspect(F& f, journal& x) {
  return versioned<1>(f, "journal", field("words", x.words));
}

inline auto make_journal() { return replicated<journal_actor, journal>().by_class(); }

/// The next release, with a new field. If that weren't reset until the switch, its replicas would
/// have another history than those of the first release.
struct counted_journal {
  std::string words;
  uint64_t count = 0;

  std::string operator()(const context& now, caf::put_atom, const std::string& word) {
    const bool is_held_back = now.scope() != nullptr && now.version() < 2;
    words += is_held_back && count != 0 ? "!" : "";
    ++count;
    return words += word;
  }
};

template <class F>
auto inspect(F& f, counted_journal& x) {
  return versioned<2>(f, "journal", field("words", x.words), since<2>("count", x.count));
}

inline auto make_counted_journal() {
  return replicated<journal_actor, counted_journal>().by_class();
}

inline constexpr auto placed_kind = "journal";
/// The group that each node's program opens itself.
inline constexpr auto own_group = "own";

} // namespace caucus::cluster_sim
