// a parameter's type can't be stored
#include "tests/compile_errors/classes/base.hpp"

struct wrong {
  void handle(std::string_view) {}
  static void define(caucus::kind<wrong>& kind) { kind.message<&wrong::handle>("handle"); }
};
