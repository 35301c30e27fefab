// an index is a data member
#include "tests/compile_errors/classes/base.hpp"

void wrong(caucus::kind<account>& kind) { kind.index<&account::deposit>("a"); }
