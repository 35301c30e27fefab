// the function of update must take
#include "tests/compile_errors/classes/base.hpp"

void wrong(caucus::stored_map<int, int>& map) {
  map.update(1, [](int) {});
}
