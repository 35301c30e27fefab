#pragma once

#include "caucus/testing.hpp"
#include "tests/unit/named/notebook.hpp"

#include <doctest/doctest.h>

namespace notebooks {

using namespace std::chrono_literals;

/// Nodes that offer the named actors `book`, with a user's own means.
struct notebook_cluster {
  explicit notebook_cluster(const caucus::testing::cluster_options& how = {}) : nodes{how} {
    nodes.offer_actors("book", make_notebook(), {.shards = 4});
  }
  ~notebook_cluster() {
    if (std::getenv("CAUCUS_SHOW_LOG") != nullptr)
      MESSAGE(nodes.log());
  }
  notebook_cluster(const notebook_cluster&) = delete;
  notebook_cluster& operator=(const notebook_cluster&) = delete;

  notebook_actor book(const string& name, uint64_t node = 1) {
    return nodes.node(node).actor<notebook_actor>("book", name);
  }
  /// What the actor has noted, once it is `expected` or half a minute has passed.
  string text_soon(const notebook_actor& actor, const string& expected) {
    for (int tries = 0; tries < 150 && nodes.ask(actor, read_atom_v) != expected; ++tries)
      nodes.advance(200ms);
    return *nodes.ask(actor, read_atom_v);
  }

  caucus::testing::cluster nodes;
};

inline bool says(const caucus::testing::answer<void>& x, std::string_view words) {
  const bool is_said =
    caucus::is_not_executed(x.error()) && to_string(x).find(words) != string::npos;
  if (!is_said)
    MESSAGE(to_string(x));
  return is_said;
}

} // namespace notebooks
