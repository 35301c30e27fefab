#pragma once

// A correct actor class. Each file beside this one makes one mistake.

#include <caucus/actor.hpp>

struct account {
  int64_t cents = 0;

  int64_t deposit(int64_t amount) { return cents += amount; }
  int64_t balance() const { return cents; }
  void paid(int32_t) {}

  static void define(caucus::kind<account>& kind) {
    kind.name("account").field<&account::cents>("cents");
  }
};
