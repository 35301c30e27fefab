// the result's type can't be stored
#include "tests/compile_errors/classes/base.hpp"

struct wrong {
  const char* handle() const { return "text"; }
  static void define(caucus::kind<wrong>& kind) { kind.message<&wrong::handle>("handle"); }
};
