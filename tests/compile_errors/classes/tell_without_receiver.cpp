// is the receiver
#include "tests/compile_errors/classes/base.hpp"

void wrong(caucus::call& call) { call.tell<&account::deposit>(10); }
