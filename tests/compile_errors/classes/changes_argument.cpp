// by value or by const reference
#include "tests/compile_errors/classes/base.hpp"

struct wrong {
  void handle(std::string&) {}
  static void define(caucus::kind<wrong>& kind) { kind.message<&wrong::handle>("handle"); }
};
