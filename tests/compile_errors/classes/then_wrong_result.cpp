// the asked message's result
#include "tests/compile_errors/classes/base.hpp"

void wrong(caucus::call& call) { call.ask<&account::balance>("bob").then<&account::paid>(); }
