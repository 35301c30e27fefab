// must be the first parameter
#include "tests/compile_errors/classes/base.hpp"

struct wrong {
  void handle(int, caucus::call&) {}
  static void define(caucus::kind<wrong>& kind) { kind.message<&wrong::handle>("handle"); }
};
