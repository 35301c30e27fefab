// a message is a member function
#include "tests/compile_errors/classes/base.hpp"

struct wrong {
  int handle = 0;
  static void define(caucus::kind<wrong>& kind) { kind.message<&wrong::handle>("handle"); }
};
