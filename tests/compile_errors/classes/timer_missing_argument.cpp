// the number of arguments differs
#include "tests/compile_errors/classes/base.hpp"

void wrong(caucus::call& call) {
  call.timer("bonus").every<&account::deposit>(std::chrono::hours{1});
}
