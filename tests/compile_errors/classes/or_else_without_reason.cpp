// followed by a caucus::refusal
#include "tests/compile_errors/classes/base.hpp"

void wrong(caucus::call& call) {
  call.ask<&account::balance>("bob").or_else<&account::deposit>(10);
}
