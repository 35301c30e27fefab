// followed by a caucus::call_failure
#include "tests/compile_errors/classes/base.hpp"

void wrong(caucus::call& call) { call.post("payments", "/").or_else<&account::paid>(); }
