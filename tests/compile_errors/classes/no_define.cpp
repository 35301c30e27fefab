// static void define
#include "tests/compile_errors/classes/base.hpp"

struct wrong {};

int main(int argc, char** argv) { return caucus::serve<wrong>(argc, argv); }
