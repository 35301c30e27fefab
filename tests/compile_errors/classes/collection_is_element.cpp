// this element type can't be stored
#include "tests/compile_errors/classes/base.hpp"

caucus::stored_list<caucus::stored_list<int>> wrong;
