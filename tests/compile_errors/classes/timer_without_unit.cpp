// is a duration
#include "tests/compile_errors/classes/base.hpp"

void wrong(caucus::call& call) { call.after<&account::deposit>(5, 10); }
