// a key is a number
#include "tests/compile_errors/classes/base.hpp"

caucus::stored_map<std::vector<int>, int> wrong;
