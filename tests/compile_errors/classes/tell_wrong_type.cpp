// an argument doesn't convert
#include "tests/compile_errors/classes/base.hpp"

void wrong(caucus::call& call) { call.tell<&account::deposit>("bob", "ten"); }
