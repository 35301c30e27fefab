// or would lose data
#include "tests/compile_errors/classes/base.hpp"

void wrong(caucus::call& call) { call.tell<&account::deposit>("bob", 9.99); }
