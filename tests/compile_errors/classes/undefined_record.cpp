// this field's type can't be stored
#include "tests/compile_errors/classes/base.hpp"

struct wrong {
  struct line {
    int count;
  };
  std::vector<line> lines;
  static void define(caucus::kind<wrong>& kind) { kind.field<&wrong::lines>("lines"); }
};
