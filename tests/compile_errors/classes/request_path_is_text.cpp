// a path is a literal
#include "tests/compile_errors/classes/base.hpp"

void wrong(caucus::call& call) { call.post("payments", "/orders/" + call.name()); }
