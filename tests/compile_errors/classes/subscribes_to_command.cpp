// only a query
#include "tests/compile_errors/classes/base.hpp"

void wrong(const caucus::actor_ref<account>& alice) {
  const auto updates = alice.subscribe<&account::deposit>([](const auto&) {}, 10);
}
