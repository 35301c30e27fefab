// a field is a data member
#include "tests/compile_errors/classes/base.hpp"

struct wrong {
  void handle() {}
  static void define(caucus::kind<wrong>& kind) { kind.field<&wrong::handle>("handle"); }
};
