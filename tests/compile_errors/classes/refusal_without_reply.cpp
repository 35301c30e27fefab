// must return caucus::reply
#include "tests/compile_errors/classes/base.hpp"

struct wrong {
  caucus::refusal handle() { return {"no"}; }
  static void define(caucus::kind<wrong>& kind) { kind.message<&wrong::handle>("handle"); }
};
