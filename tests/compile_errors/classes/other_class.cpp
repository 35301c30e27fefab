// belongs to another class
#include "tests/compile_errors/classes/base.hpp"

struct other {
  void handle() {}
  static void define(caucus::kind<other>& kind) { kind.message<&other::handle>("handle"); }
};

void wrong(const caucus::actor_ref<account>& alice) { alice.call<&other::handle>(); }
