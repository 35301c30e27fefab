// takes a const caucus::call&
#include "tests/compile_errors/classes/base.hpp"

struct wrong {
  void handle(caucus::call&) const {}
  static void define(caucus::kind<wrong>& kind) { kind.message<&wrong::handle>("handle"); }
};
