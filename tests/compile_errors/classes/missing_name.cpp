// give a name to each
#include "tests/compile_errors/classes/base.hpp"

struct wrong {
  void handle(int, int) {}
  static void define(caucus::kind<wrong>& kind) { kind.message<&wrong::handle>("handle", "first"); }
};
