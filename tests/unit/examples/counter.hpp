#pragma once

#include <caucus/actor.hpp>

struct counter {
  int64_t count = 0;

  int64_t add(int64_t n) { return count += n; } // A command changes the state.
  int64_t get() const { return count; }         // A query is const.

  static void define(caucus::kind<counter>& kind) {
    kind.name("counter");
    kind.field<&counter::count>("count");
    kind.message<&counter::add>("add").expose();
    kind.message<&counter::get>("get").expose();
  }
};
