// must be a command
#include "tests/compile_errors/classes/base.hpp"

void wrong(caucus::call& call) { call.after<&account::balance>(std::chrono::hours{1}); }
