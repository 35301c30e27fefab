// give a name to each argument of the message, or to none
#include "tests/compile_errors/base.hpp"

auto wrong = sound.command([](account& a, deposit_atom, int64_t n) { return a.balance += n; })
               .expose(deposit_atom_v, "cents", "note");
