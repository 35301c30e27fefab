// so it can't capture any
#include "tests/compile_errors/classes/base.hpp"

#include <caucus/workflow.hpp>

auto wrong(const caucus::step<>& done, int cents) {
  return done.undo([&](caucus::steps& step) { return step.ask<&account::deposit>("a", cents); });
}
